package io.coordkit.testkit.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicInteger;

/** The application code that has used a connection before the backend, and has not cleaned up. Thread-safe. */
final class LastUser {
    /** How a connection was left. The states take turns. */
    enum Left {
        WITH_AN_UNCOMMITTED_WRITE,
        READ_ONLY,
        WITHOUT_AUTO_COMMIT,
        IN_ANOTHER_SCHEMA,
        WITH_A_FAILED_TRANSACTION,
        READ_ONLY_WITHOUT_AUTO_COMMIT,
        IN_ANOTHER_SCHEMA_WITH_AN_UNCOMMITTED_WRITE
    }

    private final SchemaAccount account;
    private final String table;
    private final AtomicInteger turn = new AtomicInteger();

    LastUser(SchemaAccount account) {
        this.account = account;
        this.table = account.name() + ".abandoned";
    }

    void createTable() {
        account.execute("CREATE TABLE " + table + " (id INT)");
    }

    /** The number of its uncommitted writes that other code has committed. */
    int committedWrites() {
        return account.query("SELECT id FROM " + table).size();
    }

    /**
     * Uses a connection, and returns a description of the state in which it has left it.
     *
     * @param mayChangeSchema false while the backend is opened, because the backend then looks for its tables
     */
    String use(Connection connection, boolean mayChangeSchema) throws SQLException {
        Left left = Left.values()[turn.getAndIncrement() % Left.values().length];
        endTransaction(connection);
        boolean elsewhere = left == Left.IN_ANOTHER_SCHEMA || left == Left.IN_ANOTHER_SCHEMA_WITH_AN_UNCOMMITTED_WRITE;
        if (account.isOnPostgreSql()) {
            SchemaAccount.execute(
                    connection, elsewhere && mayChangeSchema ? "SET search_path = public" : "RESET search_path");
        } else {
            connection.setCatalog(elsewhere && mayChangeSchema ? "information_schema" : account.name());
        }
        String session = session(connection);
        connection.setReadOnly(left == Left.READ_ONLY || left == Left.READ_ONLY_WITHOUT_AUTO_COMMIT);
        connection.setAutoCommit(left == Left.READ_ONLY || left == Left.IN_ANOTHER_SCHEMA);
        String state = flags(connection) + session;
        switch (left) {
            case WITH_AN_UNCOMMITTED_WRITE, IN_ANOTHER_SCHEMA_WITH_AN_UNCOMMITTED_WRITE -> write(connection);
            case WITH_A_FAILED_TRANSACTION -> writeAndFail(connection);
            default -> {}
        }
        return state;
    }

    /** Describes a connection like {@link #use}. Afterwards the connection has no transaction. */
    String inspect(Connection connection) throws SQLException {
        String flags = flags(connection);
        endTransaction(connection);
        return flags + session(connection);
    }

    private static void endTransaction(Connection connection) throws SQLException {
        if (!connection.getAutoCommit()) {
            connection.rollback();
            connection.setAutoCommit(true);
        }
        connection.setReadOnly(false);
    }

    private static String flags(Connection connection) throws SQLException {
        return "autoCommit=" + connection.getAutoCommit() + ", readOnly=" + connection.isReadOnly()
                + ", networkTimeout=" + connection.getNetworkTimeout();
    }

    private String session(Connection connection) throws SQLException {
        // On PostgreSQL, the settings contain the isolation.
        String isolation = account.isOnPostgreSql() ? "" : ", isolation=" + connection.getTransactionIsolation();
        return isolation + ", " + account.settings(connection);
    }

    private void write(Connection connection) throws SQLException {
        SchemaAccount.execute(connection, "INSERT INTO " + table + " VALUES (1)");
    }

    private void writeAndFail(Connection connection) throws SQLException {
        write(connection);
        try {
            SchemaAccount.execute(connection, "SELECT missing FROM " + table);
        } catch (SQLException expected) {
            // PostgreSQL now rejects all statements until the rollback.
        }
    }
}
