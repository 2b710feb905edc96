package io.coordkit.txn.core.internal.participant;

import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockException;
import io.coordkit.lock.MultiHold;
import io.coordkit.lock.MultiLock;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Which locks the steps of a participant need, and how long they wait for them. Immutable.
 *
 * @param names returns the names of the locks of a call. It may throw a {@link RefusedException}
 */
public record StepLockOptions(LockClient client, Duration maxWait, Function<BranchCall, Collection<String>> names) {
    private static final String BUSY = "busy";
    private static final Duration MAX_WAIT = Duration.ofDays(366);

    /**
     * A confirm or cancel cannot give up, so it waits at least this long before its attempt fails. The coordinator waits
     * 5 s by default, and so learns the names of the busy locks.
     */
    private static final Duration MIN_END_WAIT = Duration.ofSeconds(3);

    public StepLockOptions {
        if (maxWait.isNegative() || maxWait.compareTo(MAX_WAIT) > 0) {
            throw new IllegalArgumentException("wait must be between zero and 366 days, was " + maxWait);
        }
    }

    /** Returns one of the locks that are held around a step. {@code holds} is null if there are none. */
    public static Hold hold(BranchCall call, @Nullable MultiHold holds, String name) {
        if (holds == null) {
            throw new IllegalStateException(call + " does not hold lock '" + LogText.excerpt(name)
                    + "' for a fence. Only a try gets its locks, and only those that locking(...) names");
        }
        return holds.hold(name);
    }

    /**
     * Acquires the locks of a call.
     *
     * @param queued how long the call has waited for a thread
     * @throws RefusedException if a lock stays busy, or the request cannot be locked
     * @throws TxnException if the store of the locks does not answer
     */
    MultiHold acquire(BranchCall call, Collection<String> wanted, Duration queued) throws InterruptedException {
        MultiLock locks = locks(call, wanted);
        boolean isTry = QueuedCall.isNewWork(call);
        Duration wait = isTry || maxWait.compareTo(MIN_END_WAIT) > 0 ? maxWait : MIN_END_WAIT;
        try {
            Optional<MultiHold> holds =
                    wait.isZero() || (isTry && isOverdue(call, queued)) ? locks.tryAcquire() : locks.tryAcquire(wait);
            return holds.orElseThrow(() -> new RefusedException(
                    BUSY, "busy: the locks " + locks.names() + " were not all free within " + wait.toMillis() + " ms"));
        } catch (LockException e) {
            throw new TxnException(call + " could not acquire its locks: " + e.getMessage(), e);
        }
    }

    /** The refusal of a call that has waited too long behind other calls for locks. */
    static RefusedException crowded() {
        return new RefusedException(BUSY, "busy: too many calls wait for their locks");
    }

    static boolean isBusy(RefusedException refusal) {
        return refusal.toReply().businessCode().equals(BUSY);
    }

    /**
     * Whether the try's coordinator has given up. If such tries waited too, one busy lock would let the queue grow
     * without end. The time in the queue also counts, because this machine's clock may be ahead of the log's.
     */
    private boolean isOverdue(BranchCall call, Duration queued) {
        return queued.compareTo(maxWait) >= 0 && Instant.now().isAfter(call.deadline());
    }

    private MultiLock locks(BranchCall call, Collection<String> wanted) {
        try {
            return client.multiLock(wanted);
        } catch (IllegalArgumentException e) { // every repetition would fail again
            throw new RefusedException(BranchReply.Code.UNSUPPORTED, call + " cannot be locked: " + e.getMessage());
        }
    }
}
