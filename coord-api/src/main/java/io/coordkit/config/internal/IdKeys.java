package io.coordkit.config.internal;

import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the sequence names in the keys below {@code coordkit.ids.}. A name ends at the first dot, unless a longer name
 * has the setting {@code type}. So {@code shop.order.type} declares the sequence {@code shop.order}.
 */
public final class IdKeys {
    private static final String TYPE = "." + CommonSetting.ID_TYPE.name();
    private static final String FLOOR = "." + SegmentSetting.FLOOR.name();

    private IdKeys() {}

    /** Returns the sequence names of these keys, in alphabetical order. */
    public static Set<String> tags(Set<String> keys) {
        Set<String> tags = new TreeSet<>();
        keys.forEach(key -> tags.add(tagOf(key, keys)));
        return tags;
    }

    /** Returns the sequence name to which one of the keys belongs. */
    public static String tagOf(String key, Set<String> keys) {
        int first = key.indexOf('.');
        for (int end = key.lastIndexOf('.'); end > first; end = key.lastIndexOf('.', end - 1)) {
            String name = key.substring(0, end);
            if (keys.contains(name + TYPE) && !name.endsWith(FLOOR)) {
                return name;
            }
        }
        return first < 0 ? key : key.substring(0, first);
    }
}
