package io.coordkit.txn.core;

import io.coordkit.jdbc.internal.runner.CommitBlocker;
import io.coordkit.jdbc.internal.runner.RestrictedConnection;
import io.coordkit.txn.core.internal.sql.CommitBlocker.Check;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.Optional;

/**
 * Internal: a connection with an open transaction, for code that must not end the transaction. The connection rejects
 * {@code commit} and {@code rollback}. It also rejects statements that make the database commit the transaction first,
 * such as {@code TRUNCATE}. Rejected statements never run. Calls that change nothing, such as
 * {@code setAutoCommit(false)}, are allowed. {@code unwrap} returns only wrappers: of JDBC's interfaces, and of
 * PostgreSQL's {@code PGConnection} for {@code COPY}.
 *
 * <p>Statements and result sets of the connection work until {@link #takeBack}. After that, they reject all calls, also
 * on other threads. So code that is still running cannot write into the next transaction on the connection. As
 * thread-safe as the original connection.
 *
 * @deprecated This class is public by accident. It keeps working, but applications should not use it.
 */
@Deprecated(since = "0.1.0")
public final class BorrowedConnection {
    private final CommitBlocker keeper;
    private final RestrictedConnection lent;

    private BorrowedConnection(Connection session, String gid, Doubt doubt) {
        this.keeper = new CommitBlocker(session, gid, doubt::set);
        this.lent = new RestrictedConnection(session, keeper);
    }

    /** Lends a connection with an open transaction to code. Messages name the transaction by its global ID (gid). */
    public static BorrowedConnection of(Connection session, String gid) {
        return of(session, gid, inDoubt -> {});
    }

    /**
     * Lends a connection like {@link #of(Connection, String)}, to code that may call stored procedures. These could
     * commit the transaction.
     *
     * @param doubt called before and after statements that may commit, to record this in the transaction
     */
    public static BorrowedConnection of(Connection session, String gid, Doubt doubt) {
        return new BorrowedConnection(session, gid, doubt);
    }

    /** Records that the next statement may commit the transaction. */
    @FunctionalInterface
    public interface Doubt {
        /**
         * Called before and after a statement, such as {@code CALL}, that may commit the transaction or not.
         *
         * @param inDoubt true before the statement; false after it, unless the transaction has ended
         */
        void set(boolean inDoubt) throws SQLException;
    }

    /** The connection for the code that must not end the transaction. */
    public Connection connection() {
        return lent.connection();
    }

    /**
     * Returns why the work failed, if it tried something that a borrowed connection never allows, such as
     * {@code commit} or {@code TRUNCATE}. It is useless to retry such work. Returns empty for any other failure.
     */
    public static Optional<String> forbidden(Throwable failure) {
        return RestrictedConnection.forbidden(failure);
    }

    /** Rejects all further calls. Does not wait for running calls. Use this if the connection is about to be closed. */
    public void revoke() {
        lent.revoke();
    }

    /**
     * Rejects all further calls, waits until the database has answered the running ones, and closes open statements. An
     * interrupt does not end the wait.
     */
    public void takeBack() {
        lent.takeBack();
    }

    /** As {@link #requireWhole()}, but the caller's check asks the database. It can send more in that round trip. */
    public void requireWhole(Check check) throws SQLTransactionRollbackException {
        keeper.requireCommittable(check::run);
    }

    /**
     * Checks that a commit would commit everything that the work has written. The work may have caught a failure for
     * which the database rolls back the whole transaction, and continued. For most databases, that is a deadlock. For
     * PostgreSQL, it is any failure, unless the work has returned to a savepoint. Call this method before each commit,
     * because PostgreSQL then reports success although it rolls back.
     *
     * @throws SQLTransactionRollbackException if the transaction cannot be committed
     */
    public void requireWhole() throws SQLTransactionRollbackException {
        keeper.requireCommittable();
    }

    /** The part of {@link #requireWhole} that does not ask the database: checks that the transaction has not ended. */
    public void requireOpen() throws SQLTransactionRollbackException {
        keeper.requireOpen();
    }
}
