package io.coordkit.spring;

import io.coordkit.spring.internal.transaction.CallerTransaction;
import io.coordkit.txn.AbortCause;
import io.coordkit.txn.LocalWork;
import io.coordkit.txn.LogUnavailableException;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.OutcomeUnknownException;
import io.coordkit.txn.ReusedGidException;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TxnAdmin;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * Rolls back the Spring transaction around a TCC transaction that is aborted, or whose outcome is unknown. So the
 * writes of the caller do not stay if a participant has refused. No further TCC transaction runs in that Spring
 * transaction, because it could commit without these writes.
 */
record TransactionalTcc(Tcc tcc, OpenInView view) implements Tcc {

    @Override
    public TccCall begin(String gid) {
        return new Call(tcc, view, gid, tcc.begin(gid));
    }

    @Override
    public Outcome<Void> runOnce(String gid, Duration wait, Run work) throws InterruptedException {
        view.beforeWait();
        AwaitedOutcome awaited = AwaitedOutcome.of(gid);
        try (awaited) {
            return passOn(tcc.runOnce(gid, wait, work));
        } catch (Throwable e) { // the work may throw anything after its run
            if (e instanceof OutcomeUnknownException || e instanceof ReusedGidException || awaited.wasUnknown()) {
                rollBackUnknown(gid, e);
            }
            throw e;
        }
    }

    private record Call(Tcc tcc, OpenInView view, String gid, TccCall call) implements TccCall {
        @Override
        public TccCall timeout(Duration timeout) {
            return new Call(tcc, view, gid, call.timeout(timeout));
        }

        @Override
        public TccCall awaitPhase2(Duration maxWait) {
            return new Call(tcc, view, gid, call.awaitPhase2(maxWait));
        }

        @Override
        public <T> Outcome<T> run(TccBody<T> body) throws InterruptedException {
            return inCallerTransaction(() -> call.run(view.around(body)));
        }

        @Override
        public <T> Outcome<T> run(TccBody<T> body, LocalWork<T> work) throws InterruptedException {
            return inCallerTransaction(() -> call.run(view.around(body), work));
        }

        @Override
        public <T> Outcome<T> runOrLoad(TccBody<T> body, Callable<T> stored) throws InterruptedException {
            return inCallerTransaction(() -> call.runOrLoad(view.around(body), stored));
        }

        @Override
        public <T> Outcome<T> runOrLoad(TccBody<T> body, LocalWork<T> work, Callable<T> stored)
                throws InterruptedException {
            return inCallerTransaction(() -> call.runOrLoad(view.around(body), work, stored));
        }

        private <T> Outcome<T> inCallerTransaction(TypedRun<T> run) throws InterruptedException {
            if (!CallerTransaction.isOpen()) {
                view.beforeWait();
                return run.run();
            }
            CallerRollback.refuseIfPending(gid);
            try {
                return passOn(run.run());
            } catch (InterruptedException e) { // Spring commits after a checked exception
                CallerRollback.demand("Transaction '" + gid + "' was interrupted", e);
                throw e;
            } catch (RuntimeException e) {
                if (e instanceof ReusedGidException
                        ? !AwaitedOutcome.noteUnknown(gid)
                        : !(e instanceof LogUnavailableException) && mayBeAborted(e)) {
                    CallerRollback.demand("Transaction '" + gid + "' has failed", e);
                }
                throw e;
            }
        }

        /** An exception before the first call to a participant aborts nothing, and the gid can be run again. */
        private boolean mayBeAborted(RuntimeException failure) {
            try {
                return tcc.abortCause(gid).isPresent();
            } catch (RuntimeException e) {
                failure.addSuppressed(e);
                return true;
            }
        }
    }

    private interface TypedRun<T> {
        Outcome<T> run() throws InterruptedException;
    }

    static <T> Outcome<T> passOn(Outcome<T> outcome) {
        if (outcome instanceof Outcome.Aborted<T> aborted) {
            CallerRollback.demand("Transaction '" + aborted.gid() + "' was aborted: " + aborted.reason(), null);
        } else if (outcome instanceof Outcome.Unknown<T> unknown && !AwaitedOutcome.noteUnknown(unknown.gid())) {
            rollBackUnknown(unknown.gid(), unknown.cause());
        }
        return outcome;
    }

    private static void rollBackUnknown(String gid, Throwable cause) {
        CallerRollback.demand("The outcome of transaction '" + gid + "' is unknown", cause);
    }

    @Override
    public Optional<TxnStatus> outcome(String gid) {
        return tcc.outcome(gid);
    }

    @Override
    public Optional<AbortCause> abortCause(String gid) {
        return tcc.abortCause(gid);
    }

    @Override
    public TxnStatus resolve(String gid) {
        return tcc.resolve(gid);
    }

    @Override
    public List<TxnStatus> unfinished(int limit) {
        return tcc.unfinished(limit);
    }

    @Override
    public InquiryEndpoint inquiries() {
        return tcc.inquiries();
    }

    @Override
    public TxnAdmin admin() {
        return tcc.admin();
    }

    @Override
    public void close() {
        tcc.close();
    }
}
