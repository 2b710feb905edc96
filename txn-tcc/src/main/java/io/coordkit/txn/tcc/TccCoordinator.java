package io.coordkit.txn.tcc;

import io.coordkit.config.Settings;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.observe.CoordObserver;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.coordinator.CoordinatedService;
import io.coordkit.txn.coordinator.CoordinatorBuilder;
import io.coordkit.txn.coordinator.internal.CoordinatorEngine;
import io.coordkit.txn.coordinator.internal.settings.BuilderSettings;
import io.coordkit.txn.internal.SingleRuns;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.time.Duration;
import java.util.Deque;
import java.util.Map;

/**
 * Coordinates Try-Confirm-Cancel (TCC) transactions inside the application. Its log is durable, and several
 * coordinators can share it.
 *
 * <p><b>Promised:</b> when a caller gets an outcome, the decision is in the log, and every branch will follow it. If
 * this process, a participant or a database crashes, the branches follow the decision as soon as all are up again. No
 * branch is confirmed before the commit is durable, and none is cancelled before the abort is durable.
 *
 * <p>When the lease of a dead coordinator has run out, another coordinator on the same log carries out the decisions of
 * the dead one. If a coordinator was closed, or started again under the same name, the takeover happens at once. The
 * undecided transactions of a dead coordinator are aborted when participants ask for the outcome.
 *
 * <p><b>Not promised:</b> the second phase cannot end while a participant is down, or refuses to confirm or cancel.
 * After a limited number of attempts, the coordinator stops calling the participant, and marks the transaction for an
 * operator. {@link Tcc#unfinished} still lists the transaction. The operator can continue it or end it by
 * {@link Tcc#admin}.
 *
 * <p><b>How it works.</b> The coordinator calls the try of all branches in parallel. Then it inserts the decision into
 * the log, with all branches and payloads, unless the transaction's global ID (gid) is already decided. This takes one
 * forced write to disk. Confirms or cancels follow, independently for each branch. The caller gets the outcome after
 * the first attempt of each. If the log does not answer, the outcome is {@link Outcome.Unknown}. The coordinator
 * then asks the log in the background until it knows the decision.
 *
 * <p>{@code docs/reference/settings.md} lists the settings below {@code coordkit.tcc}.
 *
 * <p>Thread-safe. When the coordinator is closed, the log and the participants that it was given stay open.
 *
 * <p>Sources: Mohan, Lindsay and Obermarck, "Transaction Management in the R* Distributed Database Management System",
 * 1986, for presumed abort; Gray and Lamport, "Consensus on Transaction Commit", 2006, for a decision by a single
 * insert; Lampson and Sturgis, "Crash Recovery in a Distributed Data Storage System", 1979, for retrying idempotent
 * operations.
 *
 * <h2>Several logs</h2>
 *
 * <p>If one database is too small, shard the transactions across several logs, each in its own database:
 *
 * <ol>
 *   <li>Open one coordinator per transaction log, and give each log its own name, as with {@code home("orders-1")}. By
 *       default, all would have the name of the service.
 *   <li>Before you use a new log, call {@code asks("orders-1", ...)} on every participant's builder, so that it can
 *       query that log for outcomes. Otherwise it refuses that log's TCC tries.
 *   <li>Put the log's number into each new transaction ID ({@code gid}), as in {@code 1-4711}, and choose the
 *       coordinator by that number.
 * </ol>
 *
 * <p><b>A transaction ID must always reach the same log.</b> Otherwise one log could commit {@code order-17} while
 * another aborts its retry. So do not choose the log by a hash of the ID: when you add a log, some IDs would move.
 */
public final class TccCoordinator extends CoordinatedService implements Tcc {
    /**
     * The transaction whose body runs on the current thread. Each coordinator has its own variable, because a
     * transaction cannot join a transaction of another log.
     */
    @SuppressWarnings("ThreadLocalUsage")
    private final ThreadLocal<TccEnlistment> current = new ThreadLocal<>();

    private final CallerRollbacks callers;

    private final CallChains chains;

    private TccCoordinator(CoordinatorEngine coordinator, CallChains chains) {
        super(coordinator);
        this.callers = new CallerRollbacks(coordinator);
        this.chains = chains;
        chains.connect(coordinator);
    }

    /** Returns a builder for a coordinator. */
    public static Builder builder() {
        return new Builder();
    }

    @Override
    public TccCall begin(String gid) {
        return new TccRun(gid, engine(), current, callers);
    }

    @Override
    public Outcome<Void> runOnce(String gid, Duration wait, Run work) throws InterruptedException {
        TccEnlistment outer = current.get();
        if (outer != null) {
            throw SingleRuns.insideBody(gid, outer.gid());
        }
        return callers.aroundRunOnce(gid, () -> super.runOnce(gid, wait, work));
    }

    @Override
    public InquiryEndpoint inquiries() {
        return chains.before(super.inquiries());
    }

    /** Builds a TCC coordinator. {@link CoordinatorBuilder} lists the defaults. Not thread-safe. */
    public static final class Builder extends CoordinatorBuilder<Builder> {

        private CallChains chains = new CallChains();

        private Builder() {}

        void configure(
                String prefix, Settings settings, PartContext context, CoordObserver observer, Deque<Runnable> opened) {
            BuilderSettings.apply(this, prefix, settings, context, observer, opened, this::owner);
            chains = CallChains.of(context);
        }

        @Override
        protected Builder self() {
            return this;
        }

        @Override
        protected String kind() {
            return "tcc";
        }

        /**
         * Starts the coordinator. When this method returns, the coordinator has taken over the unfinished transactions
         * of coordinators that have no lease any more.
         *
         * @throws io.coordkit.ConfigurationException if there is no log
         * @throws io.coordkit.txn.TxnException if the log cannot be read
         */
        public Tcc open() {
            return new TccCoordinator(startEngine(identity -> Map.of()), chains);
        }
    }
}
