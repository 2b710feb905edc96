package io.coordkit.id;

import io.coordkit.internal.logging.LogText;
import java.util.Arrays;

/**
 * Encodes IDs as short text, and decodes them. All texts of one format have the same length. Immutable and thread-safe.
 *
 * <p>A check digit ({@link #withCheckDigit}) detects every single-character error. It also detects every transposition
 * of two adjacent characters, except that of the first and the last character of the alphabet. The check digit uses the
 * Luhn mod N algorithm, where N is the size of the alphabet.
 */
public final class IdText {
    private static final int ASCII = 128;
    private static final int NO_DIGIT = -1;
    private static final int IGNORED = -2;

    private final String alphabet;
    private final int[] values;
    private final int width;
    private final String prefix;
    private final boolean checked;

    private IdText(String alphabet, int[] values, int width, String prefix, boolean checked) {
        this.alphabet = alphabet;
        this.values = values;
        this.width = width;
        this.prefix = prefix;
        this.checked = checked;
    }

    /**
     * Returns a format with 11 digits and letters. If the texts are compared by character code, they sort in the same
     * order as their IDs.
     */
    public static IdText base62() {
        String alphabet = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
        return new IdText(alphabet, values(alphabet), 11, "", false);
    }

    /**
     * Returns a format with 13 digits and letters, for IDs that people read aloud or type. It is Douglas Crockford's
     * base 32, which leaves out I, L, O and U. Decoding ignores case and hyphens, and reads I and L as 1 and O as 0.
     * The texts sort in the same order as their IDs.
     */
    public static IdText crockford32() {
        String alphabet = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
        int[] values = values(alphabet);
        for (int i = 10; i < alphabet.length(); i++) {
            values[alphabet.charAt(i) + ('a' - 'A')] = i;
        }
        values['I'] = 1;
        values['i'] = 1;
        values['L'] = 1;
        values['l'] = 1;
        values['O'] = 0;
        values['o'] = 0;
        values['-'] = IGNORED;
        return new IdText(alphabet, values, 13, "", false);
    }

    private static int[] values(String alphabet) {
        int[] values = new int[ASCII];
        Arrays.fill(values, NO_DIGIT);
        for (int i = 0; i < alphabet.length(); i++) {
            values[alphabet.charAt(i)] = i;
        }
        return values;
    }

    /** Returns this format with a prefix that shows what the ID identifies, for example {@code ord_}. */
    public IdText withPrefix(String newPrefix) {
        return new IdText(alphabet, values, width, newPrefix, checked);
    }

    /** Returns this format with one more character at the end, which detects typing errors. */
    public IdText withCheckDigit() {
        return new IdText(alphabet, values, width, prefix, true);
    }

    /**
     * Converts an ID to text.
     *
     * @throws IllegalArgumentException if the ID is negative
     */
    public String encode(long id) {
        if (id < 0) {
            throw new IllegalArgumentException("id must not be negative, was " + id);
        }
        char[] text = new char[width];
        long left = id;
        for (int i = width - 1; i >= 0; i--) {
            text[i] = alphabet.charAt((int) (left % alphabet.length()));
            left /= alphabet.length();
        }
        String digits = new String(text);
        return prefix + digits + (checked ? alphabet.charAt(checkDigit(digits)) : "");
    }

    /**
     * Converts text back to the ID.
     *
     * @throws IllegalArgumentException if the text does not have this format or its check digit is wrong
     */
    public long decode(String text) {
        boolean ignoresCase = values['a'] == values['A'];
        if (!text.regionMatches(ignoresCase, 0, prefix, 0, prefix.length())) {
            throw new IllegalArgumentException(
                    "id must begin with '" + prefix + "', was '" + LogText.excerpt(text) + "'");
        }
        StringBuilder digits = new StringBuilder();
        for (int i = prefix.length(); i < text.length(); i++) {
            char character = text.charAt(i);
            int value = character < ASCII ? values[character] : NO_DIGIT;
            if (value == NO_DIGIT) {
                throw new IllegalArgumentException(
                        "id contains a character that its format does not use, was '" + LogText.excerpt(text) + "'");
            }
            if (value != IGNORED) {
                digits.append(alphabet.charAt(value));
            }
        }
        if (digits.length() != width + (checked ? 1 : 0)) {
            throw new IllegalArgumentException(
                    "id must have " + (width + (checked ? 1 : 0)) + " digits, was '" + LogText.excerpt(text) + "'");
        }
        String number = digits.substring(0, width);
        if (checked && alphabet.charAt(checkDigit(number)) != digits.charAt(width)) {
            throw new IllegalArgumentException("id has a wrong check digit, was '" + LogText.excerpt(text) + "'");
        }
        try {
            long id = 0;
            for (int i = 0; i < width; i++) {
                id = Math.addExact(Math.multiplyExact(id, alphabet.length()), values[number.charAt(i)]);
            }
            return id;
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException("id must fit into 63 bits, was '" + LogText.excerpt(text) + "'", e);
        }
    }

    private int checkDigit(String digits) {
        int base = alphabet.length();
        int sum = 0;
        for (int i = digits.length() - 1, factor = 2; i >= 0; i--, factor = 3 - factor) {
            int product = factor * values[digits.charAt(i)];
            sum += product / base + product % base;
        }
        return (base - sum % base) % base;
    }
}
