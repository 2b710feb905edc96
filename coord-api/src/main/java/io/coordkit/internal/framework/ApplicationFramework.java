package io.coordkit.internal.framework;

import io.coordkit.ConfigurationException;
import io.coordkit.StepHook;
import io.coordkit.internal.logging.LogContext;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.sql.DataSource;

/**
 * The framework, Spring or JTA, in which the application's code runs. This is the only interface between the modules
 * for transactions and a framework. The default methods describe an application without one. Thread-safe.
 */
public interface ApplicationFramework {

    /** The message of {@link #requireNotEnded}. */
    String ENDED =
            "A message, a saga, a signal, a cancellation or the id of an inbox cannot be stored, because the connection's transaction"
                    + " has ended. Make the call without a connection, or give the listener the phase BEFORE_COMMIT";

    /** Returns the framework for a component that the application has opened itself. */
    static ApplicationFramework onClassPath() {
        return ServiceLoader.load(ApplicationFramework.class, ApplicationFramework.class.getClassLoader())
                .findFirst()
                .or(() -> ServiceLoader.load(ApplicationFramework.class).findFirst())
                .orElseGet(None::new);
    }

    /** Stands in where no framework takes part. */
    record None() implements ApplicationFramework {}

    /** Whether deliveries and steps may begin. While they may not, messages and sagas are only stored. */
    default boolean isRunning() {
        return true;
    }

    /**
     * Runs a delivery or a step on this thread, whose {@link LogContext} has the stored trace.
     *
     * @param name the name of the destination, or those of the saga and its step
     */
    default <T> T call(String name, Callable<T> work) throws Exception {
        return work.call();
    }

    /** As {@link #call}, for a participant on this data source. */
    default <T> T serve(DataSource source, String participant, Supplier<T> work) {
        return work.get();
    }

    /** Returns the hook of the application that has this data source, once this thread's work may use it. */
    default Optional<StepHook> hook(DataSource source) {
        return Optional.empty();
    }

    /**
     * Rejects code whose methods of this interface would return before their work is done.
     *
     * @param name names the code at the beginning of a message
     * @throws ConfigurationException with the remedy
     */
    default void requireSynchronous(String name, Object code, Class<?> type) {}

    /**
     * Rejects a setup in which {@link #run} would always fail. May borrow a connection.
     *
     * @throws ConfigurationException with the remedy
     */
    default void requireUsable() {}

    /** Whether {@link #run} borrows on the caller's thread. It then cannot use a reserved connection. */
    default boolean borrowsAsCaller() {
        return false;
    }

    /** Suspends this thread's transaction if Coordkit's own statements would join it. Returns the action that resumes it. */
    default Runnable pause() {
        return () -> {};
    }

    /** Hides this thread's transaction and its sessions, if it has one. Returns the action that resumes it. */
    default Runnable hideTransaction() {
        return pause();
    }

    /**
     * Hides this thread's transactions and sessions until the result is closed. Local work runs meanwhile. It keeps the
     * caller's tenant and user, but must not commit or roll back anything of the caller.
     */
    default Suspension suspend(DataSource source) {
        return pause()::run;
    }

    /**
     * Waits for local work that cannot run on its caller's thread, and then updates what the caller has loaded.
     *
     * @param otherThread runs its argument, and waits for it for a limited time
     */
    default <T> T awaitLocalWork(Supplier<T> localWork, Function<Supplier<T>, T> otherThread) {
        return otherThread.apply(localWork);
    }

    /** Runs a new transaction on the data source, so that the framework's data access joins it. */
    default void run(DataSource source, Transaction transaction) throws SQLException {
        transaction.onLentConnection(lent -> transaction.runAndCommit());
    }

    /** Returns this thread's innermost transaction. Empty if there is none, or if it has already ended. */
    default Optional<ThreadTransaction> transaction() {
        return Optional.empty();
    }

    /** As {@link #transaction}, for the one that has a connection of this data source. */
    default Optional<ThreadTransaction> transactionOn(DataSource source) {
        return Optional.empty();
    }

    /**
     * Commits what a listener has written on the connection of this thread's ended transaction. The framework would do
     * that only after the listener's locks are released. Does not throw.
     */
    default void commitLateWrites() {}

    /** Whether this thread runs the listeners of its ended transaction on the data source. */
    default boolean hasEnded(DataSource source) {
        return false;
    }

    /**
     * Lets a listener begin a transaction without a second connection. Returns the connection that the ended transaction
     * still holds, if {@link #run} can use it. Otherwise tries to give that connection back to its pool.
     */
    default Optional<Connection> takeEnded(DataSource source) {
        return Optional.empty();
    }

    /**
     * Rejects the connection of this thread's transaction after its commit or rollback. Listeners can still use that
     * connection, but nothing commits their writes.
     *
     * @throws IllegalStateException if the connection is such a one
     */
    default void requireNotEnded(DataSource source, Connection connection) {}

    /**
     * Reports that this thread begins to work under a new lock, so its sessions must forget what they have read before.
     * Called once for all locks of a multi-lock. If this throws, the caller does not get the lock.
     *
     * @param grantedAt in {@link System#nanoTime}
     */
    default void afterLock(String lock, long grantedAt) {}

    /** Makes a body that this thread has just entered a transaction of the framework. Its earlier ones pause. */
    default Body enter(OwnTransaction body) {
        return new Body() {};
    }

    /** The framework's part in the body of a two-phase commit. */
    interface Body {
        /** Runs listeners, and sends delayed writes. Call this inside the body's scope, if its code has returned. */
        default void beforeCommit() {}

        /** Takes the framework's resources off the thread. Always call this inside the body's scope. */
        default void leave() {}

        /** Resumes the earlier transactions, unless a callback of the body has done that. */
        default void resume() {}
    }

    /**
     * A transaction with the application's code, as a framework drives it. The framework first says whether it can
     * use a lent connection. Then it calls {@link #work}, {@link #beforeCommit}, {@link #allowEnd} and {@link #ended}.
     */
    interface Transaction {
        /** Begins the transaction on a connection of Coordkit, which then sees and limits all statements. */
        void onLentConnection(Use use) throws SQLException;

        /**
         * Lets the framework begin the transaction on a connection of its own, and pass that to {@link #adopt}.
         *
         * @param withoutManager Coordkit may try this first, for example on an exhausted pool. It either commits
         *     {@link #onLentConnection}, or returns false because the code needs its manager
         */
        void onFrameworkConnection(Run transaction, Run withoutManager) throws SQLException;

        /** Returns the wrapper through which the framework should send as many statements as it can. */
        Connection adopt(Connection ofFramework) throws SQLException;

        /** Returns what joining sources take part in, once there is a connection. */
        OwnTransaction own();

        /** Runs the application's code, with Coordkit's statements around it. */
        void work() throws SQLException;

        /** Adds a check to {@link #beforeCommit}. If it throws, nothing commits. */
        void checkBeforeCommit(Runnable check);

        /** Makes Coordkit's last writes and checks, or leaves a write to the commit. Call this after all listeners and delayed writes. */
        void beforeCommit() throws SQLException;

        /** From now on, the lent connection accepts a commit or a rollback. */
        void allowEnd();

        /** Reports the end. False means a rollback, or an unknown result. */
        void ended(boolean isCommitted);

        /** Whether the commit on the lent connection has failed, and has certainly not taken effect. */
        boolean isCommitRefused();

        /** Whether the commit on the lent connection has failed, but may have taken effect. */
        boolean isCommitInDoubt();

        /** Restores the settings of an adopted connection. Call this before it returns to its pool. */
        void restore();

        /** Does all the rest on a lent connection, without a transaction of the framework. */
        void runAndCommit() throws SQLException;

        /** Whether Coordkit has opened the transaction's pool from a URL. */
        boolean isByUrl();

        /** Prevents the commit, also if the application's code catches this refusal. */
        void refuse(RuntimeException refusal);

        /** As {@link #refuse}, but also replaces the exception that the code throws, which may be a consequence. */
        void abandon(RuntimeException reason);

        /** Whether another attempt may have a savepoint. Their number is limited, and a refusal ends them. */
        boolean offersSavepoint();

        /** Begins to watch one attempt of a method that the framework may retry. A savepoint costs two round trips. */
        Attempt beginAttempt(boolean withSavepoint);

        /** Whether this data source now leads to the transaction's database too. Borrows a connection. */
        boolean sharesDatabaseWith(DataSource other) throws SQLException;

        /** Borrows a connection that runs a check before each statement that would write to the transaction's database. */
        Connection borrowFrom(DataSource other, Runnable beforeWrite) throws SQLException;
    }

    /** One attempt of a method inside a {@link Transaction}. Its methods report no failure of the database. */
    interface Attempt {
        /** Call this after the method has returned. */
        void succeeded();

        /** Call this after the method has thrown. Its writes stay, because its caller may catch the exception. */
        void failed();

        /**
         * Whether the failed attempt has left statements that may have changed rows. With a savepoint, also whether it has
         * left PostgreSQL's transaction aborted.
         */
        boolean needsUndo();

        /** Returns to the savepoint, if that undoes all statements of the failed attempt and no others. Returns whether. */
        boolean undo();
    }

    /** The suspended transactions and sessions of a thread. */
    interface Suspension extends AutoCloseable {
        /** Whether the framework manages the data source, so that only a wrapper can have another transaction there. */
        default boolean isComplete() {
            return false;
        }

        /** Whether a session without a transaction may need a connection meanwhile, for example for a lazy relation. */
        default boolean mayBorrow() {
            return false;
        }

        /** Makes the sessions without a transaction return their connections to the pool. */
        default void returnIdleConnections() {}

        /** Discards what a failed run of the local work has changed in the caller's entities. */
        default void beforeRetry() {}

        /** Reports that the local work has committed, so {@link #close} keeps its changes to the caller's entities. */
        default void markCommitted() {}

        /** Reports that the call has passed its timeout, so {@link #close} must not wait for the database. */
        default void markOverdue() {}

        /** Resumes the transactions and sessions, and refreshes their outdated entities. */
        @Override
        void close();
    }

    /** A data source, or the steps of a participant, that bring their framework with a chosen transaction manager. */
    interface Source {
        ApplicationFramework framework();
    }

    /** Runs a transaction, and returns whether it has committed. */
    @FunctionalInterface
    interface Run {
        boolean commits() throws SQLException;
    }

    /** Uses the connection of a transaction. */
    @FunctionalInterface
    interface Use {
        void run(Connection connection) throws SQLException;
    }
}
