package io.coordkit.spring.internal.locked;

import io.coordkit.spring.Locked;
import io.coordkit.spring.Locked.Mode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns if {@link Locked} methods seem to use one name for a mutex and for a read-write lock. That happens when readers
 * get {@code mode = READ}, and the writers keep the default. Thread-safe.
 */
final class MixedModes {
    private static final Logger log = LoggerFactory.getLogger(Locked.class);

    private final Map<String, LockedMethod> firstByPattern = new HashMap<>();
    private final Set<String> warned = new HashSet<>();

    synchronized void add(LockedMethod method) {
        method.name().pattern().ifPresent(pattern -> {
            LockedMethod first = firstByPattern.computeIfAbsent(pattern, unused -> method);
            if ((first.mode() == Mode.MUTEX) != (method.mode() == Mode.MUTEX) && warned.add(pattern)) {
                log.warn(
                        "{} and {} do not exclude each other, because a mutex and a read-write lock of the same name"
                                + " are different locks. If they protect the same data, set mode = WRITE on the"
                                + " methods that have no mode",
                        first,
                        method);
            }
        });
    }
}
