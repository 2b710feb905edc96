package io.coordkit.micrometer;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the family of a lock's name, which is the part that does not change from item to item. The number of families
 * is limited, because each of them makes new time series in the metrics system. Thread-safe.
 */
final class LockNameFamilies {
    private static final int MAX_LENGTH = 64;
    private static final String UUID = "\\p{XDigit}{8}-\\p{XDigit}{4}-";
    /** What may follow a family: separators, a colon or slash, a word with a digit, or a UUID. */
    private static final String REST = "[\\s._#-]*(?:[:/].*)?|[\\s._#-]+(?:[^:/\\d\\s._#-]*\\d|" + UUID + ").*|\\d.*";
    /** If the first word has a digit, the family is the part before it, as in {@code sku4711}. */
    private static final Pattern FAMILY =
            Pattern.compile("(?!" + UUID + ")([^:/\\d]*?[^:/\\d\\s._#-])(?:" + REST + ")", Pattern.DOTALL);

    private final TagValues known;

    LockNameFamilies(int most) {
        if (most < 1) {
            throw new IllegalArgumentException("mostFamilies must be 1 or greater, was " + most);
        }
        this.known = new TagValues(most);
    }

    String of(String lock) {
        Matcher name = FAMILY.matcher(lock);
        if (!name.matches() || name.group(1).length() > MAX_LENGTH) {
            return TagValues.OTHER;
        }
        return known.of(name.group(1));
    }
}
