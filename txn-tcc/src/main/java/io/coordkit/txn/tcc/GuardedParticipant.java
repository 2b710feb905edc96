package io.coordkit.txn.tcc;

import io.coordkit.internal.WorkGate;
import io.coordkit.internal.concurrent.CancellableStages;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.time.Scheduler;
import io.coordkit.txn.BranchAdmin;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.core.internal.participant.ParticipantEntry;
import io.coordkit.txn.core.internal.participant.QueuedCall;
import io.coordkit.txn.internal.BranchAdmins;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.tcc.internal.admin.SqlBranchAdmin;
import io.coordkit.txn.tcc.internal.table.StepCodecs;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A participant of TCC transactions, with a guard that recognises duplicate and late calls. The guard uses the table
 * {@code coordkit_tcc_guard} in the participant's own PostgreSQL, MySQL, MariaDB or H2 database. The table is created
 * if it does not exist. It is written in the same local transaction as the data of the business logic.
 *
 * <p><b>Promised:</b> each operation takes effect at most once, however often and in whatever order its calls arrive. A
 * duplicate call gets the same answer as the first.
 *
 * <ul>
 *   <li>A cancel without a try (an empty rollback) succeeds and changes nothing. A try that comes after such a cancel
 *       (suspension) is refused.
 *   <li>A confirm without a try is refused, unless its transaction is older than the retention. Calls with another
 *       payload for the same branch are refused. So are calls of a coordinator whose transaction was taken over.
 *   <li>If the database rolls a call back after a deadlock or a lock timeout, the participant retries the call for up
 *       to 10 s. Such retried calls run one at a time. If this takes longer than the coordinator waits (5 s by
 *       default), the coordinator calls again.
 *   <li>If a reservation is neither confirmed nor cancelled within its TTL, the participant asks the transaction log
 *       for the outcome. It then confirms or cancels the reservation as the log says. It never decides by itself.
 *   <li>A confirm or cancel may crash its process each time that it runs. After at most five such crashes, the
 *       participant stops retrying it, and waits for an operator; see {@link #admin}.
 * </ul>
 *
 * <p><b>Not promised:</b> if no coordinator confirms or cancels a reservation, it stays open until the transaction log
 * answers. The guard's rows of ended branches are deleted after the {@link GuardedParticipantBuilder#retention}. After
 * that, a duplicate try or cancel is taken for a new one, and a duplicate confirm succeeds without effect.
 *
 * <p>A statement of the business logic is cancelled if it takes one minute. If the data source has a
 * timeout of its own, that limit applies instead. For servers, this is {@code socketTimeout} in the URL.
 *
 * <p>Business logic runs on the participant's own daemon threads, which exist only while there is work. Thread-safe.
 */
public final class GuardedParticipant implements BranchEndpoint, WorkGate.Owner, BranchAdmins {
    private final ParticipantBranches branches;
    private final ParticipantEntry entry;
    private final Scheduler scheduler;
    private final LockedCalls calls;

    GuardedParticipant(ParticipantBranches branches, ParticipantRuntime runtime) {
        this.branches = branches;
        this.entry = runtime.entry();
        this.scheduler = runtime.scheduler();
        this.calls = runtime.calls();
    }

    /**
     * Returns a builder for a participant whose steps work in its own database. The participant has the name of its type.
     *
     * @param dataSource a pool, which the application and other components may share; see {@code
     *     docs/production/pools.md}
     */
    public static <Q, R> GuardedParticipantBuilder<Q> on(
            DataSource dataSource, ParticipantType<Q, R> type, TccSteps<Q, R> steps) {
        StepCodecs<Q, R> codecs = StepCodecs.of(type);
        return new GuardedParticipantBuilder<>(
                dataSource, type.name(), codecs, runtime -> GuardedBranches.open(runtime, steps, codecs));
    }

    /**
     * Returns a builder for a participant that calls an external service, such as a payment provider. The participant
     * has the name of its type. It uses the table {@code coordkit_tcc_outside} in place of the guard table.
     *
     * <p>Before the participant sends a try to the service, it records in its table that it will do so. So if an answer
     * is lost or a process dies, the reservation is still confirmed or cancelled. Steps may run more than once, and
     * take effect once only because the service recognises their keys. If the service may have forgotten a key, the
     * branch refuses all calls until an operator has checked it. See {@code docs/guides/outside-calls.md}.
     *
     * @param dataSource a pool; no connection is held during an external call
     * @param guarantee what the service guarantees. Use the same kind in all processes of the participant
     */
    public static <Q, R> GuardedParticipantBuilder<Q> outside(
            DataSource dataSource, ParticipantType<Q, R> type, OutsideSteps<Q, R> steps, KeyGuarantee guarantee) {
        StepCodecs<Q, R> codecs = StepCodecs.of(type);
        return new GuardedParticipantBuilder<>(
                dataSource, type.name(), codecs, ExternalCallBranches.opener(steps, codecs, guarantee));
    }

    @Override
    public CompletionStage<BranchReply> call(BranchCall call) {
        return CancellableStages.map(answer(call), TryReply::reply);
    }

    /**
     * Runs a try, and returns its result. If the participant's type has no result, refuses the call without running the
     * try.
     */
    @Override
    public CompletionStage<TryReply> tryForResult(BranchCall call) {
        if (!branches.hasResults()) {
            return CompletableFuture.completedStage(TryReply.of(new BranchReply.Refused(
                    BranchReply.Code.UNSUPPORTED,
                    call + " asks for a result, but the participant returns none. Give both sides the same"
                            + " ParticipantType")));
        }
        return answer(call);
    }

    private CompletableFuture<TryReply> answer(BranchCall call) {
        return calls.submit(branches, call, QueuedCall::of);
    }

    /** Returns false, because {@link #call} only passes the call to the participant's own threads. */
    @Override
    public boolean mayBlock() {
        return false;
    }

    /**
     * Returns the reservations that are neither confirmed nor cancelled, oldest first.
     *
     * @param limit the greatest number of reservations to return, 1 or greater
     */
    public List<Reservation> reservations(int limit) {
        return branches.reservations(limit);
    }

    /** Lets operators see, stop and resolve the branches of this participant, in all its processes. */
    public BranchAdmin admin() {
        return branches.admin();
    }

    /**
     * Opens the operators' view of all participants in a database. It runs no step, creates nothing, and need not be
     * closed.
     *
     * @param schema see {@link GuardedParticipantBuilder#schema}; null for the default
     * @return one admin for usual participants, and one for those that call external services, if their tables exist
     */
    public static List<BranchAdmin> openAdmins(DataSource dataSource, @Nullable String schema) {
        return SqlBranchAdmin.open(dataSource, Optional.ofNullable(schema), GuardedParticipant.class);
    }

    /** Internal: lets the console find {@link #admin}. Applications should not call this method. */
    @Override
    public List<BranchAdmin> branchAdmins() {
        return List.of(admin());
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
     * Accepts no more calls, and waits up to 5 s for the running and waiting ones. A call that takes longer is rolled back,
     * and its caller retries it. Idempotent.
     */
    @Override
    public void close() {
        scheduler.close();
        calls.close();
        entry.close();
        branches.close();
    }
}
