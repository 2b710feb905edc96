package io.coordkit.txn.saga;

import io.coordkit.internal.WorkGate;
import io.coordkit.internal.concurrent.CancellableStages;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.ParticipantSteps;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.core.internal.participant.GuardedCalls;
import io.coordkit.txn.core.internal.participant.ParticipantEntry;
import io.coordkit.txn.core.internal.participant.QueuedCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TryReply;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * An idempotent saga participant, which recognises duplicate and late calls. It uses the guard table
 * {@code coordkit_saga_guard} in the participant's own PostgreSQL, MySQL, MariaDB or H2 database. The table is created
 * if it does not exist. It is written in the same local transaction as the business data.
 *
 * <p><b>Promised:</b> the action and the compensation of a step each take effect at most once, however often and in
 * whatever order their calls arrive.
 *
 * <ul>
 *   <li>A duplicate action gets the first result or the first refusal. A refusal rolls back what the action has
 *       written.
 *   <li>The compensation runs only if the action has taken effect; otherwise it is an empty rollback. An action that
 *       arrives after its compensation (suspension) is refused.
 *   <li>The guard rows stay as long as their saga is open, and then for the
 *       {@linkplain GuardedSagaParticipantBuilder#retention retention}.
 *   <li>If the database rolls a call back after a deadlock or a lock timeout, the participant retries the call for up
 *       to 10 s.
 * </ul>
 *
 * <p><b>Not promised:</b> side effects outside the local transaction can happen several times. There is no isolation:
 * other transactions see the action's writes before the saga has ended.
 *
 * <p>Business logic runs on the participant's own daemon threads, which exist only while there is work. Thread-safe.
 */
public final class GuardedSagaParticipant implements SagaEndpoint, WorkGate.Owner {
    private final String name;
    private final SagaGuard guard;
    private final GuardedCalls calls;
    private final SagaCrashCounts crashCounts;
    private final SagaGuardPurge purge;
    private final ParticipantEntry entry;
    private final SqlExecutor database;

    GuardedSagaParticipant(
            String name,
            SagaGuard guard,
            GuardedCalls calls,
            SagaCrashCounts crashCounts,
            SagaGuardPurge purge,
            ParticipantEntry entry,
            SqlExecutor database) {
        this.name = name;
        this.guard = guard;
        this.calls = calls;
        this.crashCounts = crashCounts;
        this.purge = purge;
        this.entry = entry;
        this.database = database;
    }

    /** The work of a step. It must have no effects outside its local transaction, and must be thread-safe. */
    @FunctionalInterface
    public interface Action<Q, R> {
        /**
         * Does the work. The result is stored in the same local transaction.
         *
         * @return the result, at most 1 MiB when written; null only if the participant's type has no result
         * @throws RefusedException if the business refuses. After any other exception, the saga retries the call
         */
        @Nullable
        R run(ParticipantContext step, Q request) throws SQLException;
    }

    /** Undoes an {@link Action}. It must have no effects outside its local transaction, and must be thread-safe. */
    @FunctionalInterface
    public interface Compensation<Q, R> {
        /**
         * Undoes the work. It cannot refuse: after any exception, the saga retries the call.
         *
         * @param request what the action got
         * @param result what the action returned; null if the participant's type had no result
         */
        void run(ParticipantContext step, Q request, @Nullable R result) throws SQLException;
    }

    /** Returns an action and its compensation as the steps of a participant, for {@link io.coordkit.CoordkitSetup}. */
    public static <Q, R> ParticipantSteps<Q, R> steps(Action<Q, R> action, Compensation<Q, R> compensation) {
        return new ActionSteps<>(
                Objects.requireNonNull(action, "action"), Objects.requireNonNull(compensation, "compensation"));
    }

    /** As {@link #steps}, for an action that cannot be undone. Use it only for the pivot of a saga, and for later steps. */
    public static <Q, R> ParticipantSteps<Q, R> irreversibleSteps(Action<Q, R> action) {
        return new ActionSteps<>(Objects.requireNonNull(action, "action"), null);
    }

    /**
     * Returns a builder for a participant with the name of its type. Participants in one database need different names.
     *
     * @param dataSource a pool with as many connections as the participant has threads
     */
    public static <Q, R> GuardedSagaParticipantBuilder on(
            DataSource dataSource, ParticipantType<Q, R> type, Action<Q, R> action, Compensation<Q, R> compensation) {
        return new GuardedSagaParticipantBuilder(
                dataSource, new ParticipantLogic<>(type, action, Objects.requireNonNull(compensation, "compensation")));
    }

    /**
     * Returns a builder for a participant whose action cannot be undone. Use it only for the pivot of a saga, and for later
     * steps. Otherwise the same as {@link #on}.
     */
    public static <Q, R> GuardedSagaParticipantBuilder irreversible(
            DataSource dataSource, ParticipantType<Q, R> type, Action<Q, R> action) {
        return new GuardedSagaParticipantBuilder(dataSource, new ParticipantLogic<>(type, action, null));
    }

    /** The name of the participant's type, by which sagas call it. */
    public String name() {
        return name;
    }

    @Override
    public CompletionStage<TryReply> act(SagaCall call) {
        return answer(call, true, QueuedCall.action(call), () -> guard.act(call));
    }

    @Override
    public CompletionStage<BranchReply> compensate(SagaCall call) {
        return CancellableStages.map(
                answer(call, false, QueuedCall.compensation(call), () -> guard.compensate(call)), TryReply::reply);
    }

    private CompletionStage<TryReply> answer(
            SagaCall call, boolean isAction, QueuedCall queued, Statements.Call<TryReply> work) {
        Supplier<TryReply> guarded = () -> calls.run(call, call.run(), call.step(), work);
        SagaCrashCounts.Counted counted = new SagaCrashCounts.Counted(call, isAction);
        return entry.receive(call.sagaId()).submit(queued, () -> crashCounts.run(counted, guarded));
    }

    @Override
    public CompletionStage<BranchReply> forget(String participant, List<String> runs) {
        List<String> ended = SagaCall.checkRuns(runs);
        return entry.receive("") // belongs to no single saga
                .submit(QueuedCall.forgetting(ended), () -> {
                    purge.forget(ended);
                    return TryReply.of(new BranchReply.Done());
                })
                .thenApply(TryReply::reply);
    }

    /** Returns false, because each call is only passed to the participant's own threads. */
    @Override
    public boolean mayBlock() {
        return false;
    }

    /**
     * Internal: lets a framework end the calls of all its components together. Applications should not call this
     * method.
     */
    @Override
    public WorkGate gate() {
        return entry.gate();
    }

    /**
     * Accepts no more calls, and waits up to 5 s for the running and waiting ones. A call that takes longer is rolled
     * back, and its caller retries it. Idempotent.
     */
    @Override
    public void close() {
        purge.close();
        entry.close();
        crashCounts.close();
        database.release();
    }
}
