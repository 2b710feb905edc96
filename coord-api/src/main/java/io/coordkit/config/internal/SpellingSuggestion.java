package io.coordkit.config.internal;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds the valid name that the author of a misspelt name most likely meant. */
public final class SpellingSuggestion {
    private static final int SIMILAR = 3;

    /** A separator between two digits counts: {@code 1-12} is not {@code 11-2}. */
    private static final Pattern SEPARATOR = Pattern.compile("(?<![0-9])[^a-z0-9]|[^a-z0-9](?![0-9])");

    private SpellingSuggestion() {}

    /**
     * Returns the known name that is most similar to the given one, if any is similar enough. Two names are similar if
     * few edits turn one into the other: at most one edit for every three characters. They are also similar if one is a
     * part of the other, such as {@code user} in {@code worker-user}.
     */
    public static Optional<String> to(String given, Collection<String> known) {
        String plain = plain(given);
        return known.stream()
                .filter(name -> isNear(plain, plain(name)))
                .min(Comparator.<String>comparingInt(name -> edits(plain, plain(name)))
                        .thenComparing(Comparator.naturalOrder()));
    }

    /**
     * Returns an addition to a message, such as {@code ; did you mean 'worker'?}. It is empty if no known name is
     * similar.
     */
    public static String hint(String given, Collection<String> known) {
        return to(given, known).map(name -> "; did you mean '" + name + "'?").orElse("");
    }

    /** Returns whether the given name differs from the known one only by a slip of the finger. */
    public static boolean isMisspelling(String given, String known) {
        return !given.equals(known) && edits(plain(given), plain(known)) <= (known.length() > 2 * SIMILAR ? 2 : 1);
    }

    /**
     * A narrower test than {@link #isMisspelling}, for names that users choose, where {@code cart} and {@code card} are
     * both likely. Ignores case and separators, and allows one of these: a plural ending, a swap of two neighboring
     * letters, or a doubled letter.
     */
    public static boolean isSameWord(String one, String other) {
        String first = SEPARATOR.matcher(plain(one)).replaceAll("");
        String second = SEPARATOR.matcher(plain(other)).replaceAll("");
        return first.equals(second) || isVariant(first, second) || isVariant(second, first);
    }

    private static boolean isVariant(String variant, String word) {
        for (int i = 0; i < word.length(); i++) {
            char letter = word.charAt(i);
            if (!Character.isLetter(letter)) {
                continue;
            }
            String before = word.substring(0, i);
            String after = word.substring(i + 1);
            boolean swapped = !after.isEmpty()
                    && Character.isLetter(after.charAt(0))
                    && variant.equals(before + after.charAt(0) + letter + after.substring(1));
            if (swapped || variant.equals(before + letter + letter + after)) {
                return true;
            }
        }
        return variant.equals(word + "s") || variant.equals(word.replaceFirst("y$", "i") + "es");
    }

    /** Returns the name in lower case, with hyphens instead of underscores. */
    public static String plain(String name) {
        return name.strip().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static boolean isNear(String one, String other) {
        if (one.isEmpty() || other.isEmpty()) {
            return false;
        }
        int longer = Math.max(one.length(), other.length());
        return edits(one, other) <= Math.max(1, longer / SIMILAR)
                || ("-" + one + "-").contains("-" + other + "-")
                || ("-" + other + "-").contains("-" + one + "-");
    }

    /**
     * Returns how many edits turn one name into the other. An edit inserts, deletes or replaces one character, or swaps
     * two adjacent ones.
     */
    static int edits(String from, String to) {
        int[][] edits = new int[from.length() + 1][to.length() + 1];
        for (int i = 0; i <= from.length(); i++) {
            for (int j = 0; j <= to.length(); j++) {
                if (i == 0 || j == 0) {
                    edits[i][j] = i + j;
                    continue;
                }
                boolean same = from.charAt(i - 1) == to.charAt(j - 1);
                int least = Math.min(edits[i - 1][j], edits[i][j - 1]) + 1;
                least = Math.min(least, edits[i - 1][j - 1] + (same ? 0 : 1));
                boolean swapped = i > 1
                        && j > 1
                        && from.charAt(i - 1) == to.charAt(j - 2)
                        && from.charAt(i - 2) == to.charAt(j - 1);
                edits[i][j] = swapped ? Math.min(least, edits[i - 2][j - 2] + 1) : least;
            }
        }
        return edits[from.length()][to.length()];
    }
}
