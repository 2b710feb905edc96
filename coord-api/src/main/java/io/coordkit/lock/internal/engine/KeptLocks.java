package io.coordkit.lock.internal.engine;

import io.coordkit.internal.framework.Frameworks;
import io.coordkit.internal.framework.ThreadTransaction;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockLostException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The locks of one client that threads have unlocked inside a writing transaction. Each stays held until that transaction
 * ends, because the next holder would otherwise miss its writes. Thread-safe: JTA can end a transaction on another thread.
 */
final class KeptLocks {
    /** Code that has unlocked does not expect a deadlock, so it must not wait for ever while it keeps a lock. */
    static final Duration LONGEST_WAIT = Duration.ofSeconds(10);

    private final Map<Thread, Map<LockId.Lock, LockHold>> byThread = new ConcurrentHashMap<>();

    /** Call this before a hold closes. If its lock is lost before the commit, the transaction is rolled back. */
    void keep(LockHold closing) {
        if (!closing.guardsData() || closing.awaitsCommit()) {
            return;
        }
        ThreadTransaction transaction = ThreadTransaction.writing().orElse(null);
        if (transaction == null) {
            Frameworks.ON_CLASS_PATH.commitLateWrites();
            return;
        }
        if (closing.sharesLockWith(find(closing.id()))) {
            return;
        }
        LockHold kept;
        try {
            kept = closing.reenter();
        } catch (LockLostException lost) {
            transaction.beforeCommit(() -> {
                throw new LockLostException(
                        lost.lockName(),
                        "lost before the commit of its transaction, which is rolled back. Run the transaction again. If the lock has a lease, make it as long as the whole transaction",
                        lost);
            });
            return;
        } catch (IllegalStateException closedMeanwhile) {
            return;
        }
        kept.keepForThisThread();
        Thread thread = Thread.currentThread();
        byThread.compute(thread, (_, known) -> {
            Map<LockId.Lock, LockHold> own = known == null ? new ConcurrentHashMap<>() : known;
            own.put(kept.id().lock(), kept);
            return own;
        });
        transaction.beforeCommit(() -> {
            if (!kept.isClosed()) {
                kept.check();
            }
        });
        transaction.atLast(() -> release(thread, kept));
    }

    /** Does not wait for the store, because a lock in a database may need the connection that the thread still has. */
    private void release(Thread thread, LockHold kept) {
        byThread.computeIfPresent(thread, (_, own) -> {
            own.remove(kept.id().lock(), kept);
            return own.isEmpty() ? null : own;
        });
        kept.closeAtOnce();
    }

    /** Releases the lock of this hold now, if the current thread keeps it. */
    void giveUp(LockHold hold) {
        LockHold kept = find(hold.id());
        if (kept != null && hold.sharesLockWith(kept)) {
            release(Thread.currentThread(), kept);
        }
    }

    /** Releases a kept read lock if its thread wants the write lock, as it is usual to unlock the one before the other. */
    void makeRoomFor(LockId wanted) {
        LockHold kept = wanted.kind() == LockId.Kind.WRITE ? find(wanted) : null;
        if (kept != null && kept.id().kind() == LockId.Kind.READ) {
            release(Thread.currentThread(), kept);
        }
    }

    /**
     * Returns a new hold of a lock that the current thread only keeps. It would otherwise wait for its own transaction.
     * A lock with a minimum time would also be busy without a transaction.
     *
     * @throws LockLostException if the lock was lost, so that the transaction cannot commit
     */
    Optional<Hold> reenter(LockId wanted) throws InterruptedException {
        makeRoomFor(wanted);
        LockHold kept = find(wanted);
        if (kept == null || hasMinimum(wanted) || hasMinimum(kept.id()) || !kept.onlyAwaitsCommit()) {
            return Optional.empty();
        }
        FixedLease lease = wanted.lease();
        if (wanted.isReadWrite()) {
            kept.keepUntil(lease == null ? null : kept.endOf(lease));
        } else if (lease != null && kept.hasLease() && kept.remaining().compareTo(lease.atMost()) < 0) {
            kept.extend(lease.atMost());
        }
        kept.guardsWork(true);
        return Optional.of(kept.reenter());
    }

    private static boolean hasMinimum(LockId id) {
        FixedLease lease = id.lease();
        return lease != null && !lease.atLeast().isZero();
    }

    /** Returns the name of a lock that the current thread keeps. */
    Optional<String> anyOfThisThread() {
        return ofThisThread().keySet().stream().findAny().map(LockId.Lock::name);
    }

    private @Nullable LockHold find(LockId id) {
        return ofThisThread().get(id.lock());
    }

    private Map<LockId.Lock, LockHold> ofThisThread() {
        return byThread.getOrDefault(Thread.currentThread(), Map.of());
    }
}
