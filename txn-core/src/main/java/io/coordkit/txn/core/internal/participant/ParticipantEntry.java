package io.coordkit.txn.core.internal.participant;

import io.coordkit.internal.WorkGate;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.logging.Runbook;
import io.coordkit.internal.logging.StackTraces;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.runner.RestrictedConnection;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.internal.ServedCalls;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TryReply;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The way from a call to the application's code, for participants of TCC, sagas and XA alike. The entry takes the
 * caller's {@link CallContext} to the participant's threads, refuses code that does something forbidden, and ends the
 * calls at a close. Thread-safe.
 */
public final class ParticipantEntry {
    /** The beginning of the reason of {@link #refusingForbidden}. The rest names the cause and the remedy. */
    public static final String FORBIDDEN = "its code did something forbidden: ";

    private static final Logger log = LoggerFactory.getLogger(ParticipantEntry.class);

    private final ApplicationFramework framework = ApplicationFramework.onClassPath();
    private final StackTraces stackTraces = new StackTraces();
    private final String participant;
    private final @Nullable DataSource source;
    private final ParticipantWorkers workers;
    private final WorkGate served;
    private final WorkGate ownTries;

    /** @param source leads to the application whose tracer continues the trace; null for a pool of Coordkit */
    public ParticipantEntry(String participant, @Nullable DataSource source, ParticipantWorkers workers) {
        this.participant = participant;
        this.source = source;
        this.workers = workers;
        this.served = WorkGate.forStartedWork("Participant '" + participant + "'");
        this.ownTries = WorkGate.forCallers("Participant '" + participant + "'");
    }

    /** Receives a call of a transaction. Call this on the caller's thread. */
    public Arrival receive(BranchCall call) {
        if (!QueuedCall.isNewWork(call) || ServedCalls.isServing()) {
            return receive(call.gid());
        }
        served.markAwaited(); // the confirm follows
        return new Arrival(ownTries, CallContext.here(call.gid()));
    }

    /** Receives a call for the saga or transaction with this ID. Call this on the caller's thread. */
    public Arrival receive(String id) {
        return new Arrival(served, CallContext.here(id));
    }

    /** A received call. Any thread may submit it, for example one that has waited for its locks. */
    public final class Arrival {
        private final WorkGate gate;
        private final CallContext context;

        private Arrival(WorkGate gate, CallContext context) {
            this.gate = gate;
            this.context = context;
        }

        /** Runs the work on a thread of the participant. Cancelling the result leaves the call's turn to its retry. */
        public CompletableFuture<TryReply> submit(QueuedCall call, Supplier<TryReply> work) {
            return submit(call, work, () -> false);
        }

        /**
         * As above, for a call that may hang in an external service.
         *
         * @param isOvertaken says whether a retry must run although this call still does. It may ask the database
         */
        public CompletableFuture<TryReply> submit(
                QueuedCall call, Supplier<TryReply> work, BooleanSupplier isOvertaken) {
            return workers.submit(gate, context, call, () -> inFramework(work), isOvertaken);
        }
    }

    private TryReply inFramework(Supplier<TryReply> work) {
        return source == null ? work.get() : framework.serve(source, participant, work);
    }

    /**
     * Runs business logic that may refuse. If it does something forbidden, such as a commit, the call is refused too. The
     * caller would retry a failed call, and every repetition would fail again.
     */
    public <T> T refusingForbidden(Object call, Statements.Call<T> logic) throws SQLException {
        try {
            return logic.run();
        } catch (RuntimeException | SQLException e) {
            Optional<String> forbidden = RestrictedConnection.forbidden(e);
            if (e instanceof RefusedException || forbidden.isEmpty()) {
                throw e;
            }
            String reason = FORBIDDEN + forbidden.get();
            log.error("{} failed, because {}. {}", call, reason, Runbook.APPLICATION_CODE.see(), stackTraces.ifDue(e));
            throw new RefusedException(BranchReply.Code.UNSUPPORTED, reason);
        }
    }

    /** Lets first attempts of confirms share a transaction if they wait at the same time. */
    public void groupConfirms(SharedConfirms confirms) {
        workers.groupConfirms(confirms);
    }

    /** The gate of all calls except the application's own tries. */
    public WorkGate gate() {
        return served;
    }

    /** Closes as {@link WorkGate} describes. */
    public void close() {
        WorkGate.close(List.of(served, ownTries), WorkGate.GRACE);
        workers.shutDown();
    }
}
