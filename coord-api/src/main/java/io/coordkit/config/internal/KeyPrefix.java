package io.coordkit.config.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.internal.logging.LogText;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The setting {@code key-prefix}, with which several applications can share a Redis, etcd or ZooKeeper. The prefix
 * contains nothing that has a meaning in these stores, such as Redis's braces and patterns. Immutable.
 */
public final class KeyPrefix {

    /** No prefix. */
    public static final KeyPrefix NONE = new KeyPrefix("");

    private static final int MAX_LENGTH = 100;
    private static final Pattern SEPARATORS_AT_THE_ENDS = Pattern.compile("^/|[:/]$");
    private static final Pattern PART = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.-]*");
    private static final Set<String> OWN_NAMES = Set.of("ck", "ckr", "coordkit");

    private final String name;

    private KeyPrefix(String name) {
        this.name = name;
    }

    /**
     * Reads the setting. {@code shop}, {@code shop:} and {@code /shop/} are the same prefix.
     *
     * @param keyStart the prefix before {@code key-prefix} in the key, such as {@code worker-}; may be empty
     * @throws ConfigurationException if the value is malformed
     */
    public static KeyPrefix of(Settings settings, String keyStart) {
        String key = keyStart + StoreSetting.KEY_PREFIX.name();
        return settings.text(key)
                .map(text -> parse(settings.fullKey(key), text))
                .orElse(NONE);
    }

    private static KeyPrefix parse(String key, String text) {
        String name = SEPARATORS_AT_THE_ENDS.matcher(text).replaceAll("");
        List<String> parts = List.of(name.split("[:/]", -1));
        if (name.length() > MAX_LENGTH || !parts.stream().allMatch(PART.asMatchPredicate())) {
            throw new ConfigurationException(key + " must be a name such as shop or apps/shop, of at most " + MAX_LENGTH
                    + " letters, digits and the characters _ . - : /, was '" + LogText.excerpt(text) + "'");
        }
        if (parts.subList(0, parts.size() - 1).stream().anyMatch(OWN_NAMES::contains)) {
            throw new ConfigurationException(key + " must not lie below ck, ckr or coordkit, because Coordkit stores"
                    + " the keys of other applications there. It was '" + LogText.excerpt(text) + "'");
        }
        return new KeyPrefix(name);
    }

    /** Returns the prefix without separators at its ends. Empty if there is no prefix. */
    public Optional<String> name() {
        return name.isEmpty() ? Optional.empty() : Optional.of(name);
    }

    /** Returns a key or channel of Redis with this prefix: {@code ck:x} becomes {@code shop:ck:x}. */
    public String key(String key) {
        return name.isEmpty() ? key : name + ":" + key;
    }

    /** Returns a path of etcd or ZooKeeper with this prefix: {@code /a} becomes {@code /shop/a}, {@code a} {@code shop/a}. */
    public String path(String path) {
        if (name.isEmpty()) {
            return path;
        }
        return path.startsWith("/") ? "/" + name + path : name + "/" + path;
    }
}
