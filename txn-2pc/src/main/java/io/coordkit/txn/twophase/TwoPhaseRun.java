package io.coordkit.txn.twophase;

import static java.util.Objects.requireNonNull;

import io.coordkit.internal.framework.Branches;
import io.coordkit.internal.framework.OwnTransaction;
import io.coordkit.internal.framework.OwnTransaction.End;
import io.coordkit.internal.framework.ThreadTransaction;
import io.coordkit.internal.framework.TransactionConnections;
import io.coordkit.internal.framework.TransactionScope;
import io.coordkit.txn.AlreadyCommittedException;
import io.coordkit.txn.LocalWork;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.OutcomeUnknownException;
import io.coordkit.txn.TwoPhase.TwoPhaseBody;
import io.coordkit.txn.TwoPhase.TwoPhaseCall;
import io.coordkit.txn.coordinator.internal.CoordinatorEngine;
import io.coordkit.txn.coordinator.internal.DecisionWriter;
import io.coordkit.txn.coordinator.internal.PrepareOrder;
import io.coordkit.txn.coordinator.internal.TxnTerms;
import io.coordkit.txn.core.internal.participant.UndoableStep;
import io.coordkit.txn.internal.TxnNames;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnProposal;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * A two-phase commit that the application has begun but not run yet. Collects its options, then runs it. Not
 * thread-safe.
 */
final class TwoPhaseRun implements TwoPhaseCall, Branches.Opener {
    private final String gid;
    private final TransactionOpener opener;
    private final CoordinatorEngine coordinator;
    private TxnTerms terms;
    private boolean isIndependent;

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
    public TwoPhaseCall independent() {
        isIndependent = true;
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

    @Override
    public boolean canUse(String database) {
        return !opener.isClosed().get() && opener.databases().containsKey(database);
    }

    @Override
    public Branches open(TransactionConnections connections, @Nullable Duration timeout, boolean isReadOnly) {
        boolean isTooLong = timeout != null && timeout.compareTo(TxnProposal.MAX_TIMEOUT) > 0;
        return opener.openManaged(
                gid,
                timeout == null ? terms : terms.withTimeout(isTooLong ? TxnProposal.MAX_TIMEOUT : timeout),
                connections,
                new XaTransaction.Manner(true, isReadOnly, timeout != null && !isTooLong));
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
        requireNoWritingCaller();
        if (!isIndependent) {
            UndoableStep.requireOutside(gid);
        }
        OpenTransaction open = opener.open(gid, terms);
        JoinedBody.OfRun joined = new JoinedBody.OfRun(open.tx());
        End end = End.ROLLED_BACK;
        try {
            T value;
            try {
                value = inside(body, open, joined);
            } catch (RuntimeException failure) {
                return open.earlierOutcome(failure, stored);
            }
            Outcome<T> outcome;
            try {
                outcome = open.commit(value, withWork, stored);
            } catch (AlreadyCommittedException | OutcomeUnknownException e) {
                end = End.UNKNOWN;
                throw e;
            }
            end = endOf(outcome);
            return outcome;
        } finally {
            joined.runEnded(end);
        }
    }

    /** If an earlier run has committed, the writes of this one are rolled back. No callback or cache must see a commit. */
    private static End endOf(Outcome<?> outcome) {
        return switch (outcome) {
            case Outcome.Committed<?> committed when !committed.isDuplicate() -> End.COMMITTED;
            case Outcome.Aborted<?> _ -> End.ROLLED_BACK;
            default -> End.UNKNOWN;
        };
    }

    /** A step runs again after a failure, and then finds this gid's outcome. */
    private void requireNoWritingCaller() {
        if (!TransactionScope.isRetried()
                && ThreadTransaction.writing()
                        .filter(caller -> !(caller instanceof OwnTransaction own && own.isBody()))
                        .isPresent()) {
            throw new IllegalStateException("Transaction '" + gid + "' was not run. It would commit on its own, even if"
                    + " the transaction around it is rolled back. Call run outside of that transaction, because the"
                    + " body is a transaction itself. In Spring, remove @Transactional from the caller. If the caller"
                    + " only reads, mark it as readOnly");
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
    private static <T> T inside(TwoPhaseBody<T> body, OpenTransaction open, JoinedBody.OfRun joined) {
        try {
            return joined.call(body);
        } catch (Throwable e) {
            open.rollback();
            throw e;
        }
    }
}
