package io.coordkit.samples.data;

import io.coordkit.samples.data.CsvLines.MalformedLine;
import io.coordkit.samples.service.Shown;
import java.math.BigDecimal;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * Reads whole numbers as spreadsheets save them: {@code 1234}, {@code 1234.00}, {@code 1234,0}, {@code 1 234},
 * {@code 1.234,00}, {@code 1,234,567} or {@code 1.234E+03}. {@code 1.234} and {@code 1,234} are rejected, because the
 * separator may stand for thousands or for a fraction. {@code 1.2E+06} is rejected, because it may have been rounded.
 */
final class WholeNumber {
    private static final String NO_FRACTION = "(?:[.,]0{1,2})?";
    private static final Pattern PLAIN = Pattern.compile("[0-9]{1,15}" + NO_FRACTION);
    private static final Pattern GROUPED = Pattern.compile("[0-9]{1,3}(?:"
            + "(?:[ \u00A0\u202F'\u2019][0-9]{3}){1,4}" + NO_FRACTION
            + "|(?:\\.[0-9]{3}){1,4},0{1,2}|(?:,[0-9]{3}){1,4}\\.0{1,2}"
            + "|(?:\\.[0-9]{3}){2,4}|(?:,[0-9]{3}){2,4})");
    private static final Pattern AMBIGUOUS = Pattern.compile("[0-9]{1,3}[.,][0-9]{3}");
    private static final Pattern SCIENTIFIC = Pattern.compile("[0-9](?:[.,][0-9]{1,15})?[Ee]\\+?[0-9]{1,2}");
    private static final Pattern FRACTION = Pattern.compile("[.,]0{1,2}$");

    private WholeNumber() {}

    /** Returns the number, or empty if the text is not certainly a whole number. */
    static OptionalLong of(String text) {
        if (PLAIN.matcher(text).matches() || GROUPED.matcher(text).matches()) {
            return OptionalLong.of(
                    Long.parseLong(FRACTION.matcher(text).replaceFirst("").replaceAll("[^0-9]", "")));
        }
        if (SCIENTIFIC.matcher(text).matches()) {
            BigDecimal number = new BigDecimal(text.replace(',', '.'));
            if (number.scale() >= 0 && number.stripTrailingZeros().scale() <= 0) {
                return OptionalLong.of(number.longValue());
            }
        }
        return OptionalLong.empty();
    }

    /**
     * Returns the number in a field.
     *
     * @throws MalformedLine if it is not a whole number from {@code min} to {@code max}
     */
    static long in(String field, String text, long min, long max) throws MalformedLine {
        OptionalLong number = of(text);
        if (number.isPresent() && number.getAsLong() >= min && number.getAsLong() <= max) {
            return number.getAsLong();
        }
        if (AMBIGUOUS.matcher(text).matches()) {
            String digits = text.replaceAll("[.,]", "");
            throw new MalformedLine(field + " '" + text + "' may be " + digits + " or a fraction. If it is " + digits
                    + ", write it without a separator");
        }
        if (SCIENTIFIC.matcher(text).matches()) {
            throw new MalformedLine(field + " '" + text + "' may have been rounded; write all digits");
        }
        throw new MalformedLine(
                field + " must be a whole number from " + min + " to " + max + ", was " + Shown.quoted(text));
    }
}
