package io.coordkit.testkit.server;

import io.coordkit.sql.DatabaseKind;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/**
 * Causes a deadlock in PostgreSQL, MySQL, MariaDB or H2, to test the code that has to handle it. There are two
 * transactions: one of this class, and one of the tested code, called the victim. Each of them waits for a row that the
 * other has locked. The database then rolls back the victim.
 *
 * <p>Not thread-safe. Must be closed.
 */
public final class Deadlock implements AutoCloseable {
    private static final int WEIGHT = 100;
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);
    /** MySQL and MariaDB show old data if the last query was less than 100 ms ago. */
    private static final Duration BETWEEN_QUERIES = Duration.ofMillis(150);

    private final Connection own;
    private final DatabaseKind dialect;
    /** The number by which the database knows the own connection. */
    private final long number;

    /** Ends when the own transaction has got the victim's row. Has the exception if the database rejected it. */
    private CompletableFuture<Optional<SQLException>> waiting = CompletableFuture.completedFuture(Optional.empty());

    /**
     * Creates a table with two rows and locks one of them. Call this constructor before the tested code begins its
     * transaction.
     *
     * @param own a connection that only this object uses. {@link #close} closes it
     */
    public Deadlock(Connection own) throws SQLException {
        this.own = own;
        execute(own, "CREATE TABLE IF NOT EXISTS deadlock_row (id INT PRIMARY KEY, changes INT)");
        execute(own, "DELETE FROM deadlock_row");
        execute(own, "INSERT INTO deadlock_row VALUES (1, 0), (2, 0)");
        dialect = DatabaseKind.of(own);
        switch (dialect) {
            case H2 -> execute(own, "SET LOCK_TIMEOUT 60000"); // otherwise it may time out before the victim waits
            case POSTGRESQL -> execute(own, "SET deadlock_timeout = 60000"); // the other transaction must find it first
            case MYSQL -> {}
        }
        number = number(own, dialect);
        own.setAutoCommit(false);
        // InnoDB rolls back the transaction with fewer changes, so this one makes many. H2 rolls back the later one.
        for (int id = 0; id < WEIGHT; id++) {
            execute(own, "INSERT INTO deadlock_row VALUES (" + (10 + id) + ", 0)");
        }
        execute(own, "UPDATE deadlock_row SET changes = 1 WHERE id = 2");
    }

    /**
     * Makes the database roll back the transaction of the given connection. This happens in the middle of a batch,
     * after an earlier statement of the batch has failed. Such a rollback is easy to overlook, because H2 and its
     * driver continue the batch. PostgreSQL would not, so there the batch has only one statement.
     *
     * @return the exception of the batch. The deadlock may appear only in {@link SQLException#getNextException}.
     * @throws IllegalStateException if the database chose the other transaction
     */
    public SQLException strike(Connection victim) throws SQLException {
        execute(victim, "UPDATE deadlock_row SET changes = 2 WHERE id = 1");
        waiting = CompletableFuture.supplyAsync(
                () -> {
                    try {
                        execute(own, "UPDATE deadlock_row SET changes = 1 WHERE id = 1");
                        return Optional.empty();
                    } catch (SQLException e) {
                        return Optional.of(e);
                    }
                },
                task -> new Thread(task, "coordkit-deadlock").start());
        Await.until(() -> isWaiting(victim), MAX_WAIT, "the other transaction to wait for a row");
        try (Statement batch = victim.createStatement()) {
            if (dialect != DatabaseKind.POSTGRESQL) {
                batch.addBatch("INSERT INTO deadlock_row VALUES (1, 0)"); // fails, because row 1 exists
            }
            batch.addBatch("UPDATE deadlock_row SET changes = 2 WHERE id = 2");
            batch.executeBatch();
        } catch (SQLException deadlock) {
            Optional<SQLException> refused = waiting.join();
            if (refused.isPresent()) {
                throw new IllegalStateException("The database has chosen the wrong victim", refused.get());
            }
            return deadlock;
        }
        throw new IllegalStateException("There was no deadlock");
    }

    /** Whether the own transaction waits for a row, as the database reports it to the victim. */
    private boolean isWaiting(Connection victim) {
        LockSupport.parkNanos(BETWEEN_QUERIES.toNanos());
        String query = switch (dialect) {
            case H2 -> "SELECT 1 FROM information_schema.sessions WHERE blocker_id IS NOT NULL AND session_id = ";
            case MYSQL ->
                "SELECT 1 FROM information_schema.innodb_trx WHERE trx_state = 'LOCK WAIT' AND trx_mysql_thread_id = ";
            case POSTGRESQL -> "SELECT 1 FROM pg_locks WHERE NOT granted AND pid = ";
        };
        try (Statement statement = victim.createStatement();
                ResultSet rows = statement.executeQuery(query + number)) {
            return rows.next();
        } catch (SQLException e) {
            throw new IllegalStateException("The database does not tell who waits", e);
        }
    }

    private static long number(Connection connection, DatabaseKind dialect) throws SQLException {
        String query = switch (dialect) {
            case H2 -> "SELECT SESSION_ID()";
            case MYSQL -> "SELECT CONNECTION_ID()";
            case POSTGRESQL -> "SELECT pg_backend_pid()";
        };
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            rows.next();
            return rows.getLong(1);
        }
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    @Override
    public void close() throws SQLException {
        waiting.join();
        own.rollback();
        own.setAutoCommit(true); // the connection may return to a pool
        own.close();
    }
}
