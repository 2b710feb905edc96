package io.coordkit.compatibility;

import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A process that requests a leased lock, and leaves a lease of its own behind, on each of several stores. */
final class LeaseProcess {
    static final Duration LONG_ENOUGH = Duration.ofMinutes(4);

    private static final Duration LEASE = Duration.ofMinutes(10);

    private LeaseProcess() {}

    /**
     * Arguments: an output file, the lock to request, the lock to leave behind, and the URIs of the stores. The file gets
     * the URIs on which the requested lock was busy.
     */
    public static void main(String[] arguments) throws Exception {
        List<String> busy = new ArrayList<>();
        for (String uri : List.of(arguments).subList(3, arguments.length)) {
            try (LockClient locks = Locks.open(uri)) {
                leaveLease(locks, arguments[2]);
                if (locks.mutex(arguments[1]).tryAcquire().isEmpty()) {
                    busy.add(uri);
                }
            }
        }
        Files.write(Path.of(arguments[0]), busy);
    }

    /** Acquires and releases a lock that stays taken until its lease ends. */
    static void leaveLease(LockClient locks, String name) throws InterruptedException {
        locks.mutex(name).withLease(LEASE, LEASE).acquire(LONG_ENOUGH).close();
    }
}
