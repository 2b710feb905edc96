package io.coordkit.lock.redlock;

import io.coordkit.lock.Locks;
import java.time.Duration;

/** A program that acquires a lock and ends without closing anything. Its argument is the URI. */
final class LeavesLocksOpen {
    private LeavesLocksOpen() {}

    public static void main(String... arguments) throws InterruptedException {
        var _ = Locks.open(arguments[0]).mutex("left").acquire(Duration.ofSeconds(60));
        throw new IllegalStateException("Expected: this program ends before it closes its lock client");
    }
}
