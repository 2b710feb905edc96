package io.coordkit.benchmarks;

import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.benchmarks.SagaTransfer.Accounts;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * The least that a saga needs in plain JDBC, so that another process could continue it. Each step stores the progress
 * with one statement. It has no owners, no recovery and no purge, and runs on the caller's thread. Thread-safe.
 */
record MinimalSaga(Bank bank) {
    private static final String INSERT = "INSERT INTO progress VALUES (?, ?, ?)";
    private static final String ADVANCE = "UPDATE progress SET done = done + 1 WHERE id = ? AND done = ?";

    static MinimalSaga create(Bank bank, Database database) throws SQLException {
        String bytes = database == Database.POSTGRESQL ? "BYTEA" : "BLOB";
        bank.execute("CREATE TABLE progress (id VARCHAR(64) PRIMARY KEY, input " + bytes + ", done INT)");
        return new MinimalSaga(bank);
    }

    /** Stores the saga before its first step, as Coordkit and DBOS do. That takes four commits. */
    Workers withOwnStart() {
        return bank.repeating(() -> {
            String id = bank.newGid();
            Accounts accounts = Accounts.any();
            try (Connection connection = bank.pool().getConnection()) {
                Bank.update(connection, INSERT, id, Accounts.CODEC.write(accounts), 0);
            }
            step(id, 0, accounts::freeze);
            step(id, 1, accounts::credit);
            step(id, 2, accounts::confirm);
        });
    }

    /** Stores the saga together with its first step. That takes three commits. */
    Workers workers() {
        return bank.repeating(() -> {
            String id = bank.newGid();
            Accounts accounts = Accounts.any();
            bank.commit(connection -> {
                accounts.freeze(connection);
                Bank.update(connection, INSERT, id, Accounts.CODEC.write(accounts), 1);
            });
            step(id, 1, accounts::credit);
            step(id, 2, accounts::confirm);
        });
    }

    private void step(String id, int done, Bank.Transaction work) throws SQLException {
        bank.commit(connection -> {
            work.run(connection);
            Bank.update(connection, ADVANCE, id, done);
        });
    }
}
