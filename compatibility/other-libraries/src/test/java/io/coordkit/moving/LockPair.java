package io.coordkit.moving;

import io.coordkit.lock.FencedLock;
import io.coordkit.lock.LockAdmin;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.Mutex;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.redisson.api.RLock;

/** The same mutex, or the same side of a read-write lock, in both libraries. Calls return their answers as text. */
@SuppressWarnings("LockNotBeforeTry") // a later call unlocks
record LockPair(RLock theirs, FencedLock ours, LockAdmin admin, boolean leased) {
    static final Duration LEASE = Duration.ofHours(1);
    static final String DONE = "done";
    static final String NOT_OWNER = IllegalMonitorStateException.class.getSimpleName();
    static final String LOST = LockLostException.class.getSimpleName();

    enum Call {
        LOCK,
        TRY_LOCK,
        UNLOCK,
        IS_LOCKED,
        IS_HELD,
        HOLD_COUNT
    }

    static LockPair of(RLock theirs, Mutex ours, LockAdmin admin, boolean leased) {
        return new LockPair(theirs, (leased ? ours.withLease(LEASE) : ours).asReentrantLock(), admin, leased);
    }

    String askRedisson(Call call) throws Exception {
        long lease = leased ? LEASE.toSeconds() : -1;
        return answer(() -> switch (call) {
            case LOCK -> done(() -> theirs.lock(lease, TimeUnit.SECONDS));
            case TRY_LOCK -> theirs.tryLock(0, lease, TimeUnit.SECONDS);
            case UNLOCK -> done(theirs::unlock);
            case IS_LOCKED -> theirs.isLocked();
            case IS_HELD -> theirs.isHeldByCurrentThread();
            case HOLD_COUNT -> theirs.getHoldCount();
        });
    }

    String askCoordkit(Call call) throws Exception {
        return answer(() -> switch (call) {
            case LOCK -> done(ours::lock);
            case TRY_LOCK -> ours.tryLock();
            case UNLOCK -> done(ours::unlock);
            case IS_LOCKED -> ours.isLocked();
            case IS_HELD -> ours.isHeldByCurrentThread();
            case HOLD_COUNT -> ours.getHoldCount();
        });
    }

    private static String done(Runnable call) {
        call.run();
        return DONE;
    }

    private static String answer(Callable<Object> call) throws Exception {
        try {
            return String.valueOf(call.call());
        } catch (IllegalMonitorStateException | LockLostException e) {
            return e.getClass().getSimpleName();
        }
    }
}
