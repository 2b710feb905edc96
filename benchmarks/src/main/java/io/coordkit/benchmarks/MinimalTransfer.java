package io.coordkit.benchmarks;

import io.coordkit.benchmarks.Rounds.Workers;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/**
 * The least that a safe transfer needs, in plain JDBC: one guard statement in each step, and one row for the decision.
 * It has no timeouts, no recovery and no purge, and runs all steps on the caller's thread. Thread-safe.
 */
record MinimalTransfer(Bank bank, DataSource source) {
    private static final String TRIED = "INSERT INTO barrier VALUES (?, ?, 1)";
    private static final String CONFIRMED = "UPDATE barrier SET state = 2 WHERE gid = ? AND branch = ? AND state = 1";

    static void createTables(Bank bank) throws SQLException {
        bank.execute("CREATE TABLE barrier (gid VARCHAR(64), branch INT, state INT, PRIMARY KEY (gid, branch))");
        bank.execute("CREATE TABLE decision (gid VARCHAR(64) PRIMARY KEY, state INT)");
    }

    Workers workers() {
        return bank.repeating(this::transfer);
    }

    private void transfer() throws SQLException {
        String gid = bank.newGid();
        int[] accounts = {Bank.anyAccount(), Bank.anyAccount()};
        for (int branch = 0; branch < accounts.length; branch++) {
            step(TRIED, gid, branch, Bank.TRY, accounts[branch]);
        }
        try (Connection connection = source.getConnection()) {
            Bank.update(connection, "INSERT INTO decision VALUES (?, 1)", gid);
        }
        for (int branch = 0; branch < accounts.length; branch++) {
            step(CONFIRMED, gid, branch, Bank.CONFIRM, accounts[branch]);
        }
    }

    private void step(String guard, String gid, int branch, String business, int account) throws SQLException {
        try (Connection connection = source.getConnection()) {
            connection.setAutoCommit(false);
            Bank.update(connection, guard, gid, branch);
            Bank.update(connection, business, account);
            connection.commit();
        }
    }
}
