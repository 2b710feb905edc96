package io.coordkit.txn.tcc;

import static java.util.Objects.requireNonNull;

import io.coordkit.internal.framework.ThreadTransaction;
import io.coordkit.internal.framework.TransactionScope;
import io.coordkit.txn.LocalWork;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.Tcc.TccBody;
import io.coordkit.txn.Tcc.TccCall;
import io.coordkit.txn.coordinator.internal.CoordinatorEngine;
import io.coordkit.txn.coordinator.internal.DecisionWriter;
import io.coordkit.txn.coordinator.internal.TxnTerms;
import io.coordkit.txn.core.internal.participant.UndoableStep;
import io.coordkit.txn.internal.TxnNames;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** A transaction that has not run yet. */
final class TccRun implements TccCall {
    private final String gid;
    private final CoordinatorEngine coordinator;
    private final ThreadLocal<TccEnlistment> current;
    private final CallerRollbacks callers;
    private TxnTerms terms;
    private boolean isIndependent;

    /** @param current the transaction whose body runs on the current thread */
    TccRun(String gid, CoordinatorEngine coordinator, ThreadLocal<TccEnlistment> current, CallerRollbacks callers) {
        this.gid = TxnNames.gid(gid);
        this.coordinator = coordinator;
        this.current = current;
        this.callers = callers;
        this.terms = coordinator.configured(TxnTerms.DEFAULTS.withDefaultWait(CallerRollbacks::afterCaller));
    }

    @Override
    public TccCall timeout(Duration timeout) {
        terms = terms.withTimeout(timeout);
        return this;
    }

    @Override
    public TccCall awaitPhase2(Duration maxWait) {
        terms = terms.withPhase2Timeout(maxWait);
        return this;
    }

    @Override
    public TccCall independent() {
        isIndependent = true;
        return this;
    }

    @Override
    public <T> Outcome<T> run(TccBody<T> body) throws InterruptedException {
        return joinOrBegin(body, null, null);
    }

    @Override
    public <T> Outcome<T> run(TccBody<T> body, LocalWork<T> work) throws InterruptedException {
        return joinOrBegin(body, work, null);
    }

    @Override
    public <T> Outcome<T> runOrLoad(TccBody<T> body, Callable<T> stored) throws InterruptedException {
        return joinOrBegin(body, null, requireNonNull(stored, "stored"));
    }

    @Override
    public <T> Outcome<T> runOrLoad(TccBody<T> body, LocalWork<T> work, Callable<T> stored)
            throws InterruptedException {
        return joinOrBegin(body, work, requireNonNull(stored, "stored"));
    }

    private <T> Outcome<T> joinOrBegin(TccBody<T> body, @Nullable LocalWork<T> work, @Nullable Callable<T> stored)
            throws InterruptedException {
        TccEnlistment outer = current.get();
        if (outer == null) {
            return callers.aroundRun(gid, () -> begin(body, writer(work), work != null, stored));
        }
        if (work != null) {
            throw new IllegalStateException("Transaction '" + gid + "' cannot commit with work of its own inside the"
                    + " body of '" + outer.gid() + "'. Run it after that transaction, or give the work to that one");
        }
        return new Outcome.Joined<>(outer.gid(), join(body, outer));
    }

    /** Code that Coordkit runs again after a failure needs a decision that outlasts its rollback. */
    private <T> DecisionWriter<T> writer(@Nullable LocalWork<T> work) {
        Optional<ThreadTransaction> caller =
                TransactionScope.isRetried() ? Optional.empty() : ThreadTransaction.writing();
        if (caller.isPresent()) {
            return coordinator.writerFor(caller.get(), gid, work);
        }
        return work == null ? coordinator.writerInLog() : coordinator.writerWith(work);
    }

    private <T> T join(TccBody<T> body, TccEnlistment outer) {
        try {
            return body.run(outer);
        } catch (Throwable e) { // other JVM languages can throw any checked exception
            outer.fail(gid, e);
            throw e;
        }
    }

    private <T> Outcome<T> begin(
            TccBody<T> body, DecisionWriter<T> writer, boolean hasWork, @Nullable Callable<T> stored)
            throws InterruptedException {
        coordinator.requireReady();
        if (!isIndependent) {
            UndoableStep.requireOutside(gid);
        }
        TccEnlistment transaction = new TccEnlistment(gid, coordinator, terms);
        T value;
        try {
            value = runBody(body, transaction);
        } catch (Throwable e) { // branches may be tried already, so every failure must lead to a decision
            Optional<Outcome<T>> outcome = transaction.abort(e, stored);
            if (outcome.isEmpty()) {
                throw e;
            }
            return outcome.get();
        }
        return transaction.end(value, hasWork, stored, writer);
    }

    private <T> T runBody(TccBody<T> body, TccEnlistment transaction) {
        current.set(transaction);
        try {
            T value = body.run(transaction);
            transaction.endBody();
            return value;
        } finally {
            current.remove();
        }
    }
}
