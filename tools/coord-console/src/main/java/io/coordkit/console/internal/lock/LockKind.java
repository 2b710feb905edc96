package io.coordkit.console.internal.lock;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.LockAdmin;
import io.coordkit.lock.LockStatus;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;

/** A mutex, or one side of a read-write lock. A mutex and a read-write lock with the same name are different locks. */
public enum LockKind {
    MUTEX,
    WRITE,
    READ;

    /** The name in filters and keys. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the key of a lock in {@link LockSection}, such as {@code mutex:sku:4711}. */
    public String key(String name) {
        return label() + ":" + name;
    }

    static LockKind of(String label) {
        for (LockKind kind : values()) {
            if (kind.label().equals(label)) {
                return kind;
            }
        }
        throw new IllegalArgumentException(
                "The kind of a lock must be mutex, write or read, was '" + LogText.excerpt(label) + "'");
    }

    /** Returns the tools for each kind of lock that the store has. */
    static Map<LockKind, LockAdmin> of(LockAdmin mutexes) {
        try {
            return new EnumMap<>(Map.of(MUTEX, mutexes, WRITE, mutexes.writers(), READ, mutexes.readers()));
        } catch (ConfigurationException noReadWriteLocks) {
            return Map.of(MUTEX, mutexes);
        }
    }

    /** Returns the token that the holder was granted. It is text, because readers of JSON round such large numbers. */
    String token(LockStatus holder) {
        return Long.toString(holder.leastToken() + (this == READ ? 1 : 0));
    }
}
