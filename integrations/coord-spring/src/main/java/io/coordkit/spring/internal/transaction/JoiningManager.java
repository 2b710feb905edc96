package io.coordkit.spring.internal.transaction;

import static java.util.Objects.requireNonNull;

import io.coordkit.internal.framework.OwnTransaction;
import io.coordkit.internal.framework.OwnTransaction.End;
import io.coordkit.internal.framework.TransactionConnections;
import io.coordkit.internal.framework.TransactionScope;
import io.coordkit.internal.logging.Causes;
import io.coordkit.sql.SqlErrors;
import io.coordkit.txn.OutcomeUnknownException;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TxnException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.jdbc.support.SQLExceptionSubclassTranslator;
import org.springframework.jdbc.support.SQLExceptionTranslator;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.InvalidIsolationLevelException;
import org.springframework.transaction.NestedTransactionNotSupportedException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.SavepointManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.SmartTransactionObject;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Spring's transaction manager for joining sources. Its state is the thread's {@link TransactionScope}, so all instances
 * share their transactions with each other, with the bodies of two-phase commits, and with steps. Spring does the
 * propagation and the callbacks, and Hibernate takes part through {@link HibernateJta}. Needs {@code spring-jdbc}.
 * Thread-safe.
 */
@SuppressWarnings("serial")
public final class JoiningManager extends AbstractPlatformTransactionManager {
    private static final SQLExceptionTranslator SQL_FAILURES = new SQLExceptionSubclassTranslator();
    private static final String NESTED_WITH_JPA =
            "NESTED does not work with JPA, because a savepoint cannot undo changes of entities. Use REQUIRES_NEW";

    private final Supplier<Optional<TwoPhase>> coordinator;

    /** @param coordinator is asked at the first statement of each transaction; empty while there is none */
    public JoiningManager(Supplier<Optional<TwoPhase>> coordinator) {
        this.coordinator = coordinator;
        setNestedTransactionAllowed(true);
    }

    /** Begins a transaction of Spring that is the step's, on its connection. */
    static final class OnStep extends TransactionTemplate {
        private final OwnTransaction step;
        private final Connection lent;

        OnStep(PlatformTransactionManager manager, OwnTransaction step, Connection lent) {
            super(manager);
            this.step = step;
            this.lent = lent;
        }
    }

    /** Spring's view of the thread's transaction. */
    private static final class View implements SmartTransactionObject, SavepointManager {
        private @Nullable OwnTransaction transaction = TransactionScope.active().orElse(null);
        private @Nullable OnStep onStep;
        private @Nullable TransactionScope scopeOfStep;
        private Sessions sessions = Sessions.NONE;

        OwnTransaction own() {
            return requireNonNull(transaction);
        }

        @Override
        public boolean isRollbackOnly() {
            return transaction != null && transaction.failure().isPresent();
        }

        @Override
        public void flush() {
            Sessions.flush();
            if (TransactionSynchronizationManager.isSynchronizationActive()) {
                TransactionSynchronizationUtils.triggerFlush();
            }
        }

        @Override
        public Object createSavepoint() {
            if (own().hasSessions()) {
                throw new NestedTransactionNotSupportedException(NESTED_WITH_JPA);
            }
            try {
                return own().connections().setSavepoint();
            } catch (SQLException e) {
                own().fail(e);
                throw new CannotCreateTransactionException("A savepoint for NESTED could not be set", e);
            }
        }

        @Override
        public void rollbackToSavepoint(Object mark) {
            try {
                own().connections().rollBackTo((TransactionConnections.Mark) mark);
            } catch (SQLException e) {
                own().fail(e);
            }
            if (own().hasSessions()) {
                own().fail(new NestedTransactionNotSupportedException(NESTED_WITH_JPA));
            }
        }

        @Override
        public void releaseSavepoint(Object mark) {
            try {
                own().connections().release((TransactionConnections.Mark) mark);
            } catch (SQLException e) {
                own().fail(e);
            }
        }
    }

    /** Returns the transaction of an execution of this manager; null for any other manager. */
    static @Nullable OwnTransaction transactionOf(TransactionExecution execution) {
        return execution instanceof DefaultTransactionStatus status && status.getTransaction() instanceof View view
                ? view.transaction
                : null;
    }

    @Override
    protected Object doGetTransaction() {
        return new View();
    }

    @Override
    protected boolean isExistingTransaction(Object view) {
        return ((View) view).transaction != null;
    }

    /** The transaction is bound under itself, so that a {@link TransactionMark} sees whether it is suspended. */
    @Override
    protected void doBegin(Object object, TransactionDefinition definition) {
        View view = (View) object;
        if (definition instanceof OnStep onStep) {
            view.onStep = onStep;
            view.transaction = onStep.step;
            view.scopeOfStep = TransactionScope.of(onStep.step);
        } else {
            requireNoLocalTransaction(definition);
            int seconds = determineTimeout(definition);
            Duration timeout = seconds == TransactionDefinition.TIMEOUT_DEFAULT ? null : Duration.ofSeconds(seconds);
            view.transaction = new SpanningTransaction(
                    Objects.requireNonNullElse(definition.getName(), "unnamed"),
                    new SpanningTransaction.Terms(coordinator, timeout, definition.isReadOnly()));
        }
        TransactionSynchronizationManager.bindResource(view.own(), view.own());
    }

    /** The method would have joined that transaction, if its data source were not declared. */
    private static void requireNoLocalTransaction(TransactionDefinition definition) {
        if (definition.getPropagationBehavior() != TransactionDefinition.PROPAGATION_REQUIRES_NEW
                && !definition.isReadOnly()
                && BoundConnections.hasLocalTransactionOnJoiningSource()) {
            throw new IllegalTransactionStateException(
                    "This thread has a transaction of a manager that is no bean, on a"
                            + " database of two-phase commit. A method inside it would commit on its own. Inject the"
                            + " application's PlatformTransactionManager instead of creating one");
        }
    }

    /** Spring also calls this for a method that joins a transaction. */
    @Override
    protected void prepareSynchronization(DefaultTransactionStatus status, TransactionDefinition definition) {
        View view = status.hasTransaction() ? (View) status.getTransaction() : null;
        if (view != null && definition.getIsolationLevel() != TransactionDefinition.ISOLATION_DEFAULT) {
            try {
                view.own().connections().isolate(definition.getIsolationLevel());
            } catch (SQLException e) {
                throw new InvalidIsolationLevelException(String.valueOf(e.getMessage()));
            }
        }
        super.prepareSynchronization(status, definition);
        if (view != null && status.isNewTransaction()) {
            view.sessions = Sessions.begin(view.own());
        }
    }

    @Override
    protected void prepareForCommit(DefaultTransactionStatus status) {
        if (status.isNewTransaction() && !status.isReadOnly()) {
            ((View) status.getTransaction()).sessions.beforeCommit();
        }
    }

    @Override
    protected Object doSuspend(Object object) {
        View view = (View) object;
        OwnTransaction transaction = view.own();
        if (transaction.kind() == OwnTransaction.Kind.STEP) {
            IllegalStateException refusal = TransactionBoundary.refusal(TransactionBoundary.MUST_STAY);
            transaction.fail(refusal);
            throw refusal;
        }
        view.transaction = null;
        BoundResources hidden = new BoundResources();
        hidden.replace(transaction, null);
        hidden.atClose(TransactionScope.suspended()::end);
        Sessions.suspend(hidden);
        return hidden;
    }

    @Override
    protected void doResume(@Nullable Object view, Object hidden) {
        ((BoundResources) hidden).close();
    }

    @Override
    protected void doCommit(DefaultTransactionStatus status) {
        View view = (View) status.getTransaction();
        if (view.transaction instanceof SpanningTransaction spanning) {
            commit(spanning);
        } else {
            endStep(view, true);
        }
    }

    private static void commit(SpanningTransaction transaction) {
        try {
            transaction.commit();
        } catch (OutcomeUnknownException e) {
            throw new TransactionSystemException(
                    transaction.connections().size() > 1
                            ? "The transaction ends in all of its databases in the same way. " + e.getMessage()
                            : "The database did not answer the commit, so it may have committed. Check the data"
                                    + " before you repeat the work",
                    e);
        } catch (RuntimeException e) {
            throw transaction.connections().size() > 1 ? rolledBack(e) : asLocalFailure(e);
        }
    }

    /** On one database, callers catch what Spring's local managers throw, such as an optimistic locking failure. */
    private static RuntimeException asLocalFailure(RuntimeException failure) {
        return !(failure instanceof TxnException)
                ? failure
                : Causes.chain(failure)
                        .filter(SQLException.class::isInstance)
                        .map(SQLException.class::cast)
                        .reduce((_, deeper) -> deeper)
                        .<RuntimeException>map(cause -> SQL_FAILURES.translate("Commit", null, cause))
                        .filter(each -> each instanceof DataIntegrityViolationException
                                || (each instanceof ConcurrencyFailureException && SqlErrors.isContention(failure)))
                        .orElseGet(() -> rolledBack(failure));
    }

    private static UnexpectedRollbackException rolledBack(RuntimeException cause) {
        return new UnexpectedRollbackException("The transaction was rolled back. " + cause.getMessage(), cause);
    }

    @Override
    protected void doRollback(DefaultTransactionStatus status) {
        View view = (View) status.getTransaction();
        if (view.transaction instanceof SpanningTransaction spanning) {
            spanning.rollback();
        } else {
            endStep(view, false);
        }
    }

    private static void endStep(View view, boolean commits) {
        Connection lent = requireNonNull(view.onStep).lent;
        requireNonNull(view.scopeOfStep).end();
        End end = commits ? End.UNKNOWN : End.ROLLED_BACK;
        try {
            if (commits) {
                lent.commit();
                end = End.COMMITTED;
            } else {
                lent.rollback();
            }
        } catch (SQLException e) {
            throw new TransactionSystemException("The transaction of a step could not be ended", e);
        } finally {
            view.own().completed(end);
        }
    }

    @Override
    protected void doSetRollbackOnly(DefaultTransactionStatus status) {
        ((View) status.getTransaction())
                .own()
                .fail(new IllegalStateException("a @Transactional method inside it has failed, or has asked for a"
                        + " rollback. Let its exception pass"));
    }

    @Override
    protected void doCleanupAfterCompletion(Object object) {
        View view = (View) object;
        TransactionSynchronizationManager.unbindResourceIfPossible(view.own());
        view.sessions.close();
    }
}
