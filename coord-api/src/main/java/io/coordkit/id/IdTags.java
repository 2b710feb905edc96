package io.coordkit.id;

import io.coordkit.internal.logging.LogText;

/**
 * The rules for tags. A tag is the name of a sequence of IDs, for example {@code order}. It has 1 to 128 characters and
 * no control characters. It has no white space at either end, because some databases ignore such white space in
 * comparisons. Tags are case-sensitive: {@code Order} and {@code order} are different tags.
 */
public final class IdTags {
    private static final int MAX_LENGTH = 128;

    private IdTags() {}

    /**
     * Returns the tag if it is valid.
     *
     * @throws IllegalArgumentException if it is not valid
     */
    public static String require(String tag) {
        if (tag.isEmpty() || tag.length() > MAX_LENGTH) {
            // The contracts of coord-testkit expect the whole tag if it is one character too long.
            String quoted = tag.length() > MAX_LENGTH + 1 ? LogText.excerpt(tag) : tag;
            throw new IllegalArgumentException(
                    "tag must have 1 to " + MAX_LENGTH + " characters, had " + tag.length() + ": '" + quoted + "'");
        }
        if (!tag.equals(tag.strip()) || tag.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(
                    "tag must have no control characters and no white space at its ends, was '" + LogText.excerpt(tag)
                            + "'");
        }
        return tag;
    }
}
