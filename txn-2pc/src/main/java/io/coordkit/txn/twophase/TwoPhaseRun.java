package io.coordkit.txn.twophase;

import io.coordkit.time.Scheduler;
import io.coordkit.time.Scheduler.Scheduled;
import io.coordkit.txn.LocalWork;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase.TwoPhaseBody;
import io.coordkit.txn.TwoPhase.TwoPhaseCall;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.coordinator.internal.CoordinatorEngine;
import io.coordkit.txn.coordinator.internal.PrepareOrder;
import io.coordkit.txn.coordinator.internal.TxnStart;
import io.coordkit.txn.coordinator.internal.TxnTerms;
import io.coordkit.txn.internal.OtherWorkException;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnNames;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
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
    private final @Nullable OnePhaseCommit onePhase;
    private final boolean lastResource;
    private final EarlierRuns earlierRuns;
    private final Scheduler scheduler;
    private final ThreadLocal<XaTransaction> current;
    private final AtomicInteger serial;
    private TxnTerms terms = TxnTerms.DEFAULTS.withOrder(new PrepareOrder(this::isEnlisted, false));

    /**
     * @param onePhase commits transactions that use only one database; null to commit them in two phases as well
     * @param lastResource whether a branch in the log's database may commit together with the decision
     * @param current the transaction whose body runs on this thread
     * @param serial counts the branches of the coordinator
     */
    TwoPhaseRun(
            String gid,
            CoordinatorEngine coordinator,
            Map<String, OpenDatabase> databases,
            @Nullable OnePhaseCommit onePhase,
            boolean lastResource,
            EarlierRuns earlierRuns,
            Scheduler scheduler,
            ThreadLocal<XaTransaction> current,
            AtomicInteger serial) {
        this.gid = TxnNames.gid(gid);
        this.coordinator = coordinator;
        this.databases = databases;
        this.onePhase = onePhase;
        this.lastResource = lastResource;
        this.earlierRuns = earlierRuns;
        this.scheduler = scheduler;
        this.current = current;
        this.serial = serial;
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
        XaTransaction outer = current.get();
        if (outer != null) {
            return new Outcome.Joined<>(outer.gid(), join(body, outer));
        }
        return begin(body, null);
    }

    @Override
    public <T> Outcome<T> run(TwoPhaseBody<T> body, LocalWork<T> work) throws InterruptedException {
        XaTransaction outer = current.get();
        if (outer != null) {
            throw new IllegalStateException("Transaction '" + gid + "' cannot commit together with local work, because"
                    + " it runs inside the body of transaction '" + outer.gid()
                    + "'. Run it after that transaction, or do the work in that body");
        }
        return begin(body, coordinator.with(work));
    }

    /** @param withWork null for a transaction without local work */
    private <T> Outcome<T> begin(TwoPhaseBody<T> body, CoordinatorEngine.@Nullable Runner<T> withWork)
            throws InterruptedException {
        OnePhaseCommit committing = withWork == null ? onePhase : null;
        TxnStart start = coordinator.start(terms);
        coordinator.warnIfInsideStep(gid);
        earlierRuns.runsAgain(gid);
        long deadline = scheduler.nanoTime() + terms.timeout().toNanos();
        Supplier<Duration> timeLeft = () -> Duration.ofNanos(Math.max(0, deadline - scheduler.nanoTime()));
        XaTransaction tx = new XaTransaction(gid, coordinator, databases, start, timeLeft, serial);
        Scheduled end = scheduler.schedule(terms.timeout(), tx::expire);
        boolean handedOver = false;
        try {
            T value;
            try {
                value = inside(body, tx);
            } catch (RuntimeException failure) {
                if (tx.isOverdue()) {
                    earlierRuns.timedOut(gid);
                }
                tx.rollback();
                end.cancel();
                return earlierOutcome(tx, timeLeft.get(), failure);
            }
            Optional<XaTransaction.OnlyBranch> only = committing == null ? Optional.empty() : tx.onlyBranch();
            if (committing != null
                    && only.isPresent()
                    && coordinator.outcome(gid).isEmpty()) {
                OpenDatabase database = only.get().database();
                CompletionStage<TxnStatus> decision = database.work(
                        () -> committing.commit(database, only.get().branch(), coordinator));
                handedOver = true;
                Outcome<T> outcome = coordinator.alone(gid, start, value, decision);
                if (!decision.toCompletableFuture().isDone()) {
                    tx.expire(); // the timeout has passed, but its timer may be late
                }
                return outcome;
            }
            if (onePhase != null && tx.hasOnePhaseOutcome(onePhase)) {
                tx.rollback(); // otherwise the next line could wait for this transaction's own locks
                return repeated(tx, onePhase.resolve(gid, "resolved by another run of it", coordinator), value);
            }
            coordinator.requireReady(); // the log may have become unavailable while the body ran
            List<TxnBranch> branches = tx.end();
            CoordinatorEngine.Runner<T> runner = withWork == null ? runnerFor(tx, branches) : withWork;
            handedOver = true;
            return runner.run(gid, start, branches, value);
        } catch (IllegalStateException | IllegalArgumentException e) {
            // No transactions are accepted any more, or this one is too large. Prepared branches stay prepared.
            handedOver = false;
            throw e;
        } finally {
            if (!handedOver) {
                tx.rollback();
            }
            if (!tx.awaitsXaEnd()) {
                end.cancel();
            }
        }
    }

    private <T> CoordinatorEngine.Runner<T> runnerFor(XaTransaction tx, List<TxnBranch> branches) {
        return lastResource ? tx.<T>lastResource(branches).orElse(coordinator::run) : coordinator::run;
    }

    /** Returns the outcome of an earlier run with this gid. If none is known, throws the failure of this run's body. */
    @SuppressWarnings("NullAway") // the body has returned no value, see Outcome.Committed
    private <T> Outcome<T> earlierOutcome(XaTransaction tx, Duration left, RuntimeException failure) {
        TxnStatus earlier = earlierRuns.find(gid, left).orElseThrow(() -> failure);
        log.info("Transaction {}: its body has failed, but an earlier run has decided it", gid, failure);
        return repeated(tx, earlier, null);
    }

    /** Returns an earlier decision as the outcome of this run, unless it is the commit of other work. */
    private <T> Outcome<T> repeated(XaTransaction tx, TxnStatus earlier, T value) {
        Set<String> writers = tx.writers();
        try {
            boolean applies = !earlier.state().isCommit()
                    || (onePhase != null && onePhase.isCommittedIn(writers, gid))
                    || coordinator.hasCommitOf(gid, writers)
                    || writers.isEmpty();
            return applies
                    ? CoordinatorEngine.answer(earlier, value)
                    : new Outcome.Unknown<>(gid, new OtherWorkException(gid, "in another database than " + writers));
        } catch (TxnException e) {
            return new Outcome.Unknown<>(gid, e);
        }
    }

    private <T> T join(TwoPhaseBody<T> body, XaTransaction outer) {
        try {
            return BodyFailures.call(body, outer);
        } catch (Throwable e) { // code in other languages may throw checked exceptions too
            outer.fail(gid, e);
            throw e;
        }
    }

    private <T> T inside(TwoPhaseBody<T> body, XaTransaction tx) {
        current.set(tx);
        try {
            T value = BodyFailures.call(body, tx);
            tx.requireWhole();
            return value;
        } finally {
            current.remove();
            tx.close();
        }
    }
}
