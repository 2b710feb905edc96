package io.coordkit.txn.twophase;

import io.coordkit.config.internal.TwoPhaseSetting;
import io.coordkit.internal.logging.LogText;
import io.coordkit.jdbc.internal.runner.JoiningSources;
import io.coordkit.txn.TwoPhaseTransaction;
import io.coordkit.txn.internal.TxnNames;
import java.time.Duration;
import java.util.Objects;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.jdbi.v3.core.Jdbi;

/**
 * A database that takes part in two-phase commit (2PC, XA): PostgreSQL 13 or later, MySQL 8 or later, MariaDB 10.11 or
 * later, or embedded H2. On MySQL, the account needs the privilege {@code XA_RECOVER_ADMIN} to list prepared branches.
 * On PostgreSQL, the server needs the setting {@code max_prepared_transactions}, and all processes must use the same
 * account. The coordinators and participants that use this database open the connections. Immutable.
 *
 * <p>Connections may have auto-commit off. These options of MySQL Connector/J make no difference:
 * {@code useAffectedRows}, {@code useLocalSessionState}, {@code useLocalTransactionState},
 * {@code rewriteBatchedStatements}, {@code allowMultiQueries}, {@code useServerPrepStmts}, {@code cachePrepStmts} and
 * {@code pinGlobalTxToPhysicalConnection}.
 *
 * <h2>A joining data source</h2>
 *
 * <p>The work of an {@code XaParticipant} on this database counts as a body. In a step or in local work on the same
 * pool, a joining source joins that transaction, even inside a body. In any other step, it can only read.
 * {@code app:database} and {@code Coordkit.on} can use the source or its pool.
 *
 * <p>In a body, {@code outbox.send}, {@code inbox.once} and the calls of sagas join if Coordkit uses the joining source or
 * its pool, and may wait for the next poll. {@code outbox.inTransaction} is then rejected. Inside a transaction on the
 * plain pool, these calls join that one instead.
 *
 * @param name the name of this database. It must be the same at every startup, because the transaction log and the
 *     database store it
 * @param source opens connections
 * @param maxConnections the maximum number of transactions that one coordinator runs in this database at the same time,
 *     1 to 1,000; others wait
 * @param patience the maximum wait for a free connection, 1 ms to 1 hour
 * @param idleTimeout the longest time without a statement, 1 s to 8 hours. After that, the server closes the
 *     connection, which releases the locks of a branch that is not prepared. Not used for H2
 * @param answerTimeout the maximum wait for an answer of the server, 1 s to 8 hours. This includes answers to
 *     statements of the transaction's body. After that, the connection is closed. A timeout that the source sets itself
 *     takes precedence. For servers, set {@code connectTimeout} and {@code socketTimeout} in the URL. Otherwise the
 *     driver waits indefinitely when it opens a connection. On H2, this timeout does not apply to the body's statements
 */
public record XaDatabase(
        String name,
        XADataSource source,
        int maxConnections,
        Duration patience,
        Duration idleTimeout,
        Duration answerTimeout) {

    /** Checks the name, and that each number and time is in its range. */
    public XaDatabase {
        TxnNames.participant(name);
        TwoPhaseSetting.MAX_CONNECTIONS.check(maxConnections);
        require("patience", patience, Duration.ofMillis(1), Duration.ofHours(1));
        TwoPhaseSetting.IDLE_TIMEOUT.check(idleTimeout);
        TwoPhaseSetting.ANSWER_TIMEOUT.check(answerTimeout);
    }

    /**
     * Returns a database with the default limits. These are 32 connections, a maximum wait of 5 s for a free
     * connection, and 60 s each for the idle timeout and the answer timeout.
     */
    public static XaDatabase of(String name, XADataSource source) {
        return new XaDatabase(
                name,
                source,
                TwoPhaseSetting.MAX_CONNECTIONS.byDefault(),
                Duration.ofSeconds(5),
                TwoPhaseSetting.IDLE_TIMEOUT.byDefault(),
                TwoPhaseSetting.ANSWER_TIMEOUT.byDefault());
    }

    /**
     * Returns a {@link Jdbi} whose statements run in this database and belong to the given transaction. It only works
     * inside the transaction's body. Its handles need not be closed.
     *
     * @throws IllegalArgumentException if the transaction's coordinator has no database of this name
     * @throws io.coordkit.txn.TxnException if the database does not answer, or no connection becomes free in time
     */
    public Jdbi jdbi(TwoPhaseTransaction tx) {
        return jdbi(tx, name);
    }

    /**
     * Returns a {@link Jdbi} whose statements run in the database of that name and belong to the given transaction.
     * This is for applications that configure their databases by properties.
     *
     * @throws IllegalArgumentException if the transaction's coordinator has no database of that name
     * @throws io.coordkit.txn.TxnException if the database does not answer, or no connection becomes free in time
     */
    public static Jdbi jdbi(TwoPhaseTransaction tx, String name) {
        return BranchHandles.on(tx.connection(name));
    }

    /**
     * Returns a data source through which unchanged {@code JdbcTemplate}, MyBatis and Jdbi code takes part in two-phase
     * commits. At each call, its connections choose their target: the branch of the thread's body or {@link XaParticipant}'s
     * work, the transaction of a step on the same pool, or else the pool. Needs no open coordinator, and does not connect
     * yet. Thread-safe.
     *
     * <p>In a transaction, auto-commit is off, and savepoints work. {@code close} and {@code setReadOnly} do not reach the
     * database, and {@code rollback} aborts the whole transaction. These calls throw an {@link java.sql.SQLException}:
     * {@code commit}, a request for another isolation level than the transaction has begun with, a write by a statement
     * that is older than the transaction, and a write after its end on a connection that was borrowed in it. Spring's
     * {@code MySQLMaxValueIncrementer} commits on its own, as it does on a pool.
     *
     * @param name the name under which the coordinator or participant knows the database
     * @param pool the application's pool for that same database. The result never closes it
     */
    public static DataSource joining(String name, DataSource pool) {
        TxnNames.participant(name);
        return JoiningSources.create(name, Objects.requireNonNull(pool, "pool"));
    }

    /** A copy with another maximum number of connections. */
    public XaDatabase withMaxConnections(int newMaxConnections) {
        return new XaDatabase(name, source, newMaxConnections, patience, idleTimeout, answerTimeout);
    }

    /** A copy with another maximum wait for a free connection. */
    public XaDatabase withPatience(Duration newPatience) {
        return new XaDatabase(name, source, maxConnections, newPatience, idleTimeout, answerTimeout);
    }

    /** A copy with another idle timeout. */
    public XaDatabase withIdleTimeout(Duration newIdleTimeout) {
        return new XaDatabase(name, source, maxConnections, patience, newIdleTimeout, answerTimeout);
    }

    /** A copy with another answer timeout. */
    public XaDatabase withAnswerTimeout(Duration newAnswerTimeout) {
        return new XaDatabase(name, source, maxConnections, patience, idleTimeout, newAnswerTimeout);
    }

    static String requireSchema(String schema) {
        if (schema.isBlank()) {
            throw new IllegalArgumentException(
                    "schema must be the name of a schema, was '" + LogText.excerpt(schema) + "'");
        }
        return schema;
    }

    private static void require(String field, Duration value, Duration min, Duration max) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw new IllegalArgumentException(field + " must be between " + min + " and " + max + ", was " + value);
        }
    }
}
