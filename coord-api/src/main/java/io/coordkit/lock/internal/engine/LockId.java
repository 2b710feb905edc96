package io.coordkit.lock.internal.engine;

import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.ReadWriteBackend.Access;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a lock in a store by its name and kind.
 *
 * @param lease how long the lock stays taken, or null if it is held until its release
 */
record LockId(String name, Kind kind, @Nullable FixedLease lease) {

    /** A mutex, or one side of a read-write lock. */
    enum Kind {
        MUTEX,
        READ,
        WRITE
    }

    static LockId mutex(String name) {
        return new LockId(name, Kind.MUTEX, null);
    }

    LockId withLease(FixedLease wanted) {
        return new LockId(name, kind, wanted);
    }

    /**
     * Identifies a lock without its side. So the read side and the write side of a read-write lock have equal
     * {@code Lock} objects.
     */
    record Lock(String name, boolean readWrite) {}

    Lock lock() {
        return new Lock(name, kind != Kind.MUTEX);
    }

    boolean isReadWrite() {
        return kind != Kind.MUTEX;
    }

    /**
     * Whether the watchdog renews the lock. The store keeps the lease of a mutex itself. The lease of a read-write lock
     * is only a deadline in the client.
     */
    boolean isRenewed() {
        return lease == null || isReadWrite();
    }

    /**
     * Returns the lowest ten bits of the first fencing token after the store has granted the lock: 1 for readers and 0
     * for all others. The other bits are the store's grant number, and readers get the same number as the last writer.
     * So their token is greater than the writer's by one. If the writer has lost the lock but still writes, a resource
     * that has seen a reader's token rejects these writes.
     */
    int firstHandOver() {
        return kind == Kind.READ ? 1 : 0;
    }

    /**
     * @param timing the clock of the lock
     * @param received whether a caller has received the lock
     */
    Candidacy newCandidacy(
            LockBackend backend, Duration ttl, Runnable wake, LockTiming timing, BooleanSupplier received) {
        return switch (kind) {
            case MUTEX -> newMutexCandidacy(backend, ttl, wake, timing, received);
            case READ -> newSharedCandidacy(backend, Access.READ, ttl, wake);
            case WRITE -> newSharedCandidacy(backend, Access.WRITE, ttl, wake);
        };
    }

    private Candidacy newMutexCandidacy(
            LockBackend backend, Duration ttl, Runnable wake, LockTiming timing, BooleanSupplier received) {
        if (lease == null) {
            return backend.stand(name, ttl, wake);
        }
        Duration first = lease.atMost().compareTo(ttl) < 0 ? lease.atMost() : ttl;
        return new LeasedRequest(backend.stand(name, first, wake), lease, timing, received);
    }

    private Candidacy newSharedCandidacy(LockBackend backend, Access access, Duration ttl, Runnable wake) {
        return backend.readWrite()
                .orElseThrow(() -> new IllegalStateException("Lock backend '"
                        + backend.guarantees().backend() + "' promises read-write locks, but has none"))
                .stand(name, access, ttl, wake);
    }

    /** Returns the name for log lines. */
    String label() {
        String printable = LockArguments.printable(name);
        return switch (kind) {
            case MUTEX -> printable;
            case READ -> printable + " (read)";
            case WRITE -> printable + " (write)";
        };
    }
}
