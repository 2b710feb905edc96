package io.coordkit.spring.internal.locked;

import io.coordkit.spring.Locked;
import io.coordkit.spring.Locked.Mode;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Rejects {@link Locked} methods that use one name for a mutex and for a read-write lock. That happens when readers
 * get {@code mode = READ}, and the writers keep the default. Thread-safe.
 */
final class MixedModes {
    private final Map<String, LockedMethod> firstByPattern = new ConcurrentHashMap<>();

    void add(LockedMethod method) {
        method.name().pattern().ifPresent(pattern -> {
            LockedMethod first = firstByPattern.computeIfAbsent(pattern, _ -> method);
            if ((first.mode() == Mode.MUTEX) != (method.mode() == Mode.MUTEX)) {
                throw method.refused("it does not exclude " + first + ", because a mutex and a read-write lock of the"
                        + " same name are different locks. Set mode = WRITE on the methods that have no mode. If they"
                        + " protect other data, give their lock another name");
            }
        });
    }
}
