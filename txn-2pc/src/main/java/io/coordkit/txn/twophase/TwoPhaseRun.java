package io.coordkit.txn.twophase;

import static java.util.Objects.requireNonNull;

import io.coordkit.time.Scheduler;
import io.coordkit.time.Scheduler.Scheduled;
import io.coordkit.txn.LocalWork;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase.TwoPhaseBody;
import io.coordkit.txn.TwoPhase.TwoPhaseCall;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.coordinator.internal.BegunRun;
import io.coordkit.txn.coordinator.internal.CoordinatorEngine;
import io.coordkit.txn.coordinator.internal.DecisionWriter;
import io.coordkit.txn.coordinator.internal.PrepareOrder;
import io.coordkit.txn.coordinator.internal.RunValue;
import io.coordkit.txn.coordinator.internal.TxnStart;
import io.coordkit.txn.coordinator.internal.TxnTerms;
import io.coordkit.txn.internal.TxnNames;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A two-phase commit that the application has begun but not run yet. Collects its options, then runs it. Not
 * thread-safe.
 */
final class TwoPhaseRun implements TwoPhaseCall {
    private static final Logger log = LoggerFactory.getLogger(TwoPhaseRun.class);

    private final String gid;
    private final CoordinatorEngine coordinator;
    private final Map<String, OpenDatabase> databases;
    private final CommitPlanner planner;
    private final EarlierRuns earlierRuns;
    private final Scheduler scheduler;

    private final AtomicInteger serial;
    private TxnTerms terms;

    /**
     *
     * @param serial counts the branches of the coordinator
     */
    TwoPhaseRun(
            String gid,
            CommitPlanner planner,
            Map<String, OpenDatabase> databases,
            EarlierRuns earlierRuns,
            Scheduler scheduler,
            AtomicInteger serial) {
        this.gid = TxnNames.gid(gid);
        this.coordinator = planner.coordinator();
        this.databases = databases;
        this.planner = planner;
        this.earlierRuns = earlierRuns;
        this.scheduler = scheduler;

        this.serial = serial;
        this.terms = coordinator.configured(TxnTerms.DEFAULTS.withOrder(new PrepareOrder(this::isEnlisted, false)));
    }

    @Override
    public TwoPhaseCall timeout(Duration timeout) {
        terms = terms.withTimeout(timeout);
        return this;
    }

    @Override
    public TwoPhaseCall awaitPhase2(Duration maxWait) {
        terms = terms.withPhase2Timeout(maxWait);
        return this;
    }

    @Override
    public TwoPhaseCall threePhase() {
        terms = terms.threePhase();
        return this;
    }

    @Override
    public TwoPhaseCall prepareInOrder() {
        terms = terms.withOrder(new PrepareOrder(this::isEnlisted, true));
        return this;
    }

    private boolean isEnlisted(TxnBranch branch) {
        return !databases.containsKey(branch.participant());
    }

    @Override
    public <T> Outcome<T> run(TwoPhaseBody<T> body) throws InterruptedException {
        return joinOrBegin(body, null, null);
    }

    @Override
    public <T> Outcome<T> run(TwoPhaseBody<T> body, LocalWork<T> work) throws InterruptedException {
        return joinOrBegin(body, work, null);
    }

    @Override
    public <T> Outcome<T> runOrLoad(TwoPhaseBody<T> body, Callable<T> stored) throws InterruptedException {
        return joinOrBegin(body, null, requireNonNull(stored, "stored"));
    }

    @Override
    public <T> Outcome<T> runOrLoad(TwoPhaseBody<T> body, LocalWork<T> work, Callable<T> stored)
            throws InterruptedException {
        return joinOrBegin(body, work, requireNonNull(stored, "stored"));
    }

    private <T> Outcome<T> joinOrBegin(TwoPhaseBody<T> body, @Nullable LocalWork<T> work, @Nullable Callable<T> stored)
            throws InterruptedException {
        XaTransaction outer = JoinedBody.running(coordinator).orElse(null);
        if (outer == null) {
            return begin(body, work == null ? null : coordinator.writerWith(work), stored);
        }
        if (work != null) {
            throw new IllegalStateException("Transaction '" + gid + "' cannot commit together with local work, because"
                    + " it runs inside the body of transaction '" + outer.gid()
                    + "'. Run it after that transaction, or do the work in that body");
        }
        return new Outcome.Joined<>(outer.gid(), join(body, outer));
    }

    /** @param withWork null for a transaction without local work */
    private <T> Outcome<T> begin(
            TwoPhaseBody<T> body, @Nullable DecisionWriter<T> withWork, @Nullable Callable<T> stored)
            throws InterruptedException {
        TxnStart start = coordinator.start(terms);
        coordinator.warnIfInsideStep(gid);
        earlierRuns.runsAgain(gid);
        if (planner.unknown() != null) {
            planner.unknown().runsAgain(gid);
        }
        long deadline = scheduler.nanoTime() + terms.timeout().toNanos();
        Supplier<Duration> timeLeft = () -> Duration.ofNanos(Math.max(0, deadline - scheduler.nanoTime()));
        XaTransaction tx = new XaTransaction(gid, coordinator, databases, start, timeLeft, serial);
        JoinedBody joined = JoinedBody.of(tx);
        Scheduled end = scheduler.schedule(terms.timeout(), tx::expire);
        try {
            T value;
            try {
                value = inside(body, tx, joined);
            } catch (RuntimeException failure) {
                end.cancel();
                return earlierOutcome(tx, failure, stored);
            }
            RunValue<T> returned = RunValue.returned(value, withWork != null, stored, tx.requests());
            return handOver(tx, withWork, returned.text()).decide(returned);
        } finally {
            if (!tx.awaitsXaEnd()) {
                end.cancel();
            }
            joined.runEnded();
        }
    }

    /** Begins the commit plan. If no plan begins, rolls the branches back. */
    private <T> BegunRun<T> handOver(XaTransaction tx, @Nullable DecisionWriter<T> withWork, String valueText) {
        try {
            Optional<CommitPlan<T>> plan = planner.choose(tx, withWork, valueText);
            if (plan.isPresent()) {
                return plan.get().begin(tx, coordinator);
            }
        } catch (Throwable notBegun) {
            tx.rollback();
            throw notBegun;
        }
        tx.rollback(); // otherwise the next line could wait for this transaction's own locks
        TxnStatus earlier =
                requireNonNull(planner.onePhase()).resolve(gid, "resolved by another run of it", coordinator);
        return value -> EarlierRuns.answer(tx, earlier, value, coordinator, planner.onePhase());
    }

    /** Returns the outcome of an earlier run with this gid. If none is known, throws the failure of this run's body. */
    private <T> Outcome<T> earlierOutcome(XaTransaction tx, RuntimeException failure, @Nullable Callable<T> stored) {
        TxnStatus earlier = earlierRuns.find(gid, tx.timeLeft()).orElseThrow(() -> failure);
        log.info("Transaction {}: its body has failed, but an earlier run has decided it", gid, failure);
        return EarlierRuns.answer(
                tx, earlier, RunValue.failed(failure, stored, tx.requests()), coordinator, planner.onePhase());
    }

    private <T> T join(TwoPhaseBody<T> body, XaTransaction outer) {
        try {
            return BodyFailures.call(body, outer);
        } catch (Throwable e) { // code in other languages may throw checked exceptions too
            outer.fail(gid, e);
            throw e;
        }
    }

    /** Runs the body. If it fails, rolls the branches back. */
    private <T> T inside(TwoPhaseBody<T> body, XaTransaction tx, JoinedBody joined) {
        try {
            return asCurrent(body, tx, joined);
        } catch (Throwable e) {
            if (tx.isOverdue()) {
                earlierRuns.timedOut(gid);
            }
            tx.rollback();
            throw e;
        }
    }

    private <T> T asCurrent(TwoPhaseBody<T> body, XaTransaction tx, JoinedBody joined) {
        try {
            T value = joined.call(body, tx);
            tx.requireNoJoinedFailure();
            return value;
        } finally {

            tx.close();
        }
    }
}
