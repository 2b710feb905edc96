package io.coordkit.txn.twophase.internal.database;

import static java.util.Objects.requireNonNull;

import io.coordkit.internal.sql.RowUpdate;
import io.coordkit.jdbc.internal.xa.XaSession;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.transaction.xa.XAException;
import org.jspecify.annotations.Nullable;

/**
 * How a coordinator's branch votes. It is the branch's part of the transaction's commit plan. Immutable.
 *
 * @param timeLeft the rest of the transaction's timeout
 * @param voter the thread that may make the call itself, which saves two thread switches. Such a call waits for its
 *     answer only until the transaction's timeout or an interrupt. Null to use a thread of the database
 * @param decision the decision, if the branch commits with it instead of preparing; otherwise null
 * @param isAbandoned whether the caller has stopped waiting for a call on another thread, which is then cancelled
 * @param keepsLocks whether work outside the coordinator's databases follows the body, and may rely on the branch's locks
 */
public record VotePlan(
        Supplier<Duration> timeLeft,
        @Nullable Thread voter,
        @Nullable Decision decision,
        BooleanSupplier isAbandoned,
        boolean keepsLocks) {
    /** Leaves the server time to answer the cancel that is sent at the transaction's timeout. */
    private static final Duration AFTER_TIMEOUT = Duration.ofMillis(250);

    /** The decision that a branch inserts into the log. */
    public interface Decision {
        RowUpdate insert();

        /** Notes that the insert has failed, so that the branch has not committed, and never will. */
        void rejected();
    }

    public static VotePlan prepare(Supplier<Duration> timeLeft, boolean keepsLocks) {
        return new VotePlan(timeLeft, null, null, () -> false, keepsLocks);
    }

    /** For the only other branch beside one that decides. */
    public static VotePlan prepareOnThisThread(Supplier<Duration> timeLeft) {
        return new VotePlan(timeLeft, Thread.currentThread(), null, () -> false, false);
    }

    /** The branch prepares after all if the server rejects the insert. */
    public static VotePlan decideOnThisThread(
            Supplier<Duration> timeLeft, Decision decision, BooleanSupplier isAbandoned) {
        return new VotePlan(timeLeft, Thread.currentThread(), decision, isAbandoned, false);
    }

    /**
     * Whether this thread is the voter. False on a virtual thread, whose interrupt would close the connection. The server
     * could then finish the prepare after the rollback, and the rows would stay locked until a scan.
     */
    boolean isVoter() {
        Thread thread = Thread.currentThread();
        return thread.equals(voter) && !thread.isVirtual();
    }

    /**
     * Makes one round trip of the vote. While the caller's thread is blocked in the driver, it can notice neither its
     * timeout nor an interrupt by itself.
     */
    <T> T inTime(XaSession session, XaSession.XaCall<T> call) throws XAException, SQLException {
        AtomicReference<T> answer = new AtomicReference<>();
        XaSession.Calls trip = () -> answer.set(call.run());
        if (isVoter()) {
            session.unlessAbandoned(
                    Thread.currentThread()::isInterrupted,
                    () -> session.within(timeLeft.get().plus(AFTER_TIMEOUT), trip));
        } else {
            session.unlessAbandoned(isAbandoned, trip);
        }
        return requireNonNull(answer.get());
    }
}
