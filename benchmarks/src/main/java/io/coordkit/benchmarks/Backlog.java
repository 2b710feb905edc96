package io.coordkit.benchmarks;

import io.coordkit.txn.outbox.SqlOutbox;
import java.sql.SQLException;

/** Writes waiting messages into the outbox of a PostgreSQL database. */
final class Backlog {
    static final String DESTINATION = "backlog";
    /** The IDs ascend, as those of the outbox do. */
    private static final String INSERT = """
            INSERT INTO coordkit_outbox (id, destination, message_key, created_ms, failures, due_ms, body_size, body)
            SELECT id, '%s', %s, extract(epoch FROM now()) * 1000, 0, 0, length(account), account
            FROM (SELECT lpad(n::text, 36, '0') AS id, (n %% %d)::text::bytea AS account
                  FROM generate_series(%d, %d) AS n) AS messages
            """;

    private Backlog() {}

    /**
     * Adds messages with one statement, because sending a million would take minutes.
     *
     * @param hasKeys whether the account is the key of a message
     */
    static void add(Bank bank, boolean hasKeys, long messages) throws SQLException {
        SqlOutbox.builder(bank.pool()).open().close(); // creates the tables
        String key = hasKeys ? "account" : "'\\xff'::bytea || id::bytea";
        bank.execute(INSERT.formatted(DESTINATION, key, Bank.ACCOUNTS, 1, messages));
    }
}
