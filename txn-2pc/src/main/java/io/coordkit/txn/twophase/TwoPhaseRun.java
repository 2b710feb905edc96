package io.coordkit.txn.twophase;

import static java.util.Objects.requireNonNull;

import io.coordkit.txn.LocalWork;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase.TwoPhaseBody;
import io.coordkit.txn.TwoPhase.TwoPhaseCall;
import io.coordkit.txn.coordinator.internal.CoordinatorEngine;
import io.coordkit.txn.coordinator.internal.DecisionWriter;
import io.coordkit.txn.coordinator.internal.PrepareOrder;
import io.coordkit.txn.coordinator.internal.TxnTerms;
import io.coordkit.txn.internal.TxnNames;
import io.coordkit.txn.spi.TxnBranch;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * A two-phase commit that the application has begun but not run yet. Collects its options, then runs it. Not
 * thread-safe.
 */
final class TwoPhaseRun implements TwoPhaseCall {
    private final String gid;
    private final TransactionOpener opener;
    private final CoordinatorEngine coordinator;
    private TxnTerms terms;

    TwoPhaseRun(String gid, TransactionOpener opener) {
        this.gid = TxnNames.gid(gid);
        this.opener = opener;
        this.coordinator = opener.coordinator();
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
        return !opener.databases().containsKey(branch.participant());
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
        coordinator.warnIfInsideStep(gid);
        OpenTransaction open = opener.open(gid, terms);
        JoinedBody joined = JoinedBody.of(open.tx());
        try {
            T value;
            try {
                value = inside(body, open, joined);
            } catch (RuntimeException failure) {
                return open.earlierOutcome(failure, stored);
            }
            return open.commit(value, withWork, stored);
        } finally {
            joined.runEnded();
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

    /** Runs the body. If it fails, rolls the branches back. */
    private static <T> T inside(TwoPhaseBody<T> body, OpenTransaction open, JoinedBody joined) {
        try {
            T value = joined.call(body, open.tx());
            open.tx().requireNoJoinedFailure();
            return value;
        } catch (Throwable e) {
            open.rollback();
            throw e;
        }
    }
}
