package io.coordkit.txn.tcc;

import io.coordkit.internal.logging.Runbook;
import io.coordkit.jdbc.internal.runner.LocalTransaction;
import io.coordkit.txn.core.internal.JdbiParseCache;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.transaction.DelegatingTransactionHandler;
import org.jdbi.v3.core.transaction.LocalTransactionHandler;
import org.jdbi.v3.core.transaction.TransactionHandler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens Jdbi's handles for the steps of a participant. Runs the actions of their {@code afterCommit} and
 * {@code afterRollback} when the step's transaction has ended. Thread-safe.
 */
final class StepHandles {
    private static final Logger log = LoggerFactory.getLogger(GuardedParticipant.class);

    /** The step that runs on this thread. */
    private static final ThreadLocal<@Nullable Step> CURRENT = new ThreadLocal<>();

    /** All steps use the same Jdbi, because a new one would parse each statement again. */
    private final Jdbi jdbi = JdbiParseCache.sharedWith(
                    Jdbi.create(() -> current().lent()))
            .setTransactionHandler(new StepTransaction(LocalTransactionHandler.binding()));

    /** The business logic of one operation. */
    @FunctionalInterface
    interface Business<R> {
        @Nullable
        R run(Handle lent) throws SQLException;
    }

    private record Step(LocalTransaction local, Connection lent, Object call) {}

    /**
     * @param lent the wrapper of the transaction's connection
     * @param call names the call in messages
     */
    <R> Optional<R> run(LocalTransaction local, Connection lent, Object call, Business<R> business)
            throws SQLException {
        Step outer = CURRENT.get(); // business logic can call another participant
        CURRENT.set(new Step(local, lent, call));
        try {
            return Optional.ofNullable(business.run(jdbi.open()));
        } finally {
            CURRENT.set(outer);
        }
    }

    private static Step current() throws SQLException {
        Step step = CURRENT.get();
        if (step == null) {
            throw new SQLException(
                    "The connection of a participant's operation can only be used on the operation's thread,"
                            + " and not after its end");
        }
        return step;
    }

    /**
     * A handle runs its actions only in its own {@code commit} and {@code rollback}. So these are called when the
     * transaction has ended, and then leave the connection alone. Before that, the connection rejects them.
     */
    private static final class StepTransaction extends DelegatingTransactionHandler {
        private volatile boolean ended;

        StepTransaction(TransactionHandler local) {
            super(local);
        }

        @Override
        public TransactionHandler specialize(Handle handle) throws SQLException {
            Step step = current();
            StepTransaction own = new StepTransaction(getDelegate().specialize(handle));
            step.local().afterCommit(() -> own.end(step.call(), handle::commit));
            step.local().afterRollback(() -> own.end(step.call(), handle::rollback));
            return own;
        }

        private void end(Object call, Runnable actions) {
            ended = true;
            try {
                actions.run();
            } catch (RuntimeException | Error e) { // the application's code must not change the reply
                log.error(
                        "{}: an action of afterCommit or afterRollback failed. The outcome stands. This action is not"
                                + " repeated, and the later actions of its handle do not run. {}",
                        call,
                        Runbook.APPLICATION_CODE.see(),
                        e);
            }
        }

        @Override
        public void commit(Handle handle) {
            if (!ended) {
                super.commit(handle);
            }
        }

        @Override
        public void rollback(Handle handle) {
            if (!ended) {
                super.rollback(handle);
            }
        }
    }
}
