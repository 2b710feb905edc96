package io.coordkit.benchmarks;

import io.coordkit.Coordkit;
import io.coordkit.internal.sql.Statements;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.txn.Codec;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.UUID;
import javax.sql.DataSource;

/** The kinds of work in {@link ScalingTable}. Each step and each delivery waits 20 ms, and then updates one account. */
enum SharedLoad {
    OWN_SAGAS("sagas that each process starts", 0),
    WAITING_SAGAS("sagas from a backlog", 15_000),
    MESSAGES("messages without keys", 50_000),
    ORDERED_MESSAGES("messages with keys", 50_000);

    static final Saga<String> SAGA = Saga.named("slow", 1, Codec.text())
            .step(step("one"))
            .step(step("two"))
            .step(step("three"));

    private static final String DESTINATION = "slow";
    private static final long WAIT_MILLIS = 20;

    final String title;

    /** More than the processes can finish in one round. */
    final int backlog;

    SharedLoad(String title, int backlog) {
        this.title = title;
        this.backlog = backlog;
    }

    private static SagaStep<String, Void> step(String name) {
        return SagaStep.<String>local(name, (step, input) -> work(step.connection()), (step, input) -> {});
    }

    private static void work(Connection connection) throws SQLException, InterruptedException {
        Thread.sleep(WAIT_MILLIS);
        Bank.update(connection, Bank.CREDIT, Bank.anyAccount());
    }

    /** Opens a Coordkit instance with default settings, which runs the sagas and delivers the messages. */
    static Coordkit open(DataSource pool) {
        return Coordkit.on(pool)
                .saga(SAGA)
                .destination(DESTINATION, message -> {
                    try (Connection connection = pool.getConnection()) {
                        work(connection);
                    }
                })
                .open();
    }

    private boolean hasSagas() {
        return this == OWN_SAGAS || this == WAITING_SAGAS;
    }

    /**
     * Adds to the backlog. The Coordkit instance is closed before the commit, so this process does none of the work.
     */
    void add(Bank bank, long count) throws SQLException {
        bank.commit(connection -> {
            try (Coordkit kit = open(bank.pool())) {
                for (int i = 0; i < count; i++) {
                    if (hasSagas()) {
                        kit.sagas().start(connection, SAGA, UUID.randomUUID().toString(), "");
                    } else {
                        String key = this == ORDERED_MESSAGES ? Integer.toString(Bank.anyAccount()) : null;
                        kit.outbox().send(connection, DESTINATION, key, Codec.text(), "");
                    }
                }
            }
        });
    }

    /**
     * @param done grows by one for three steps, or for a message. A duplicate delivery does not count
     * @param seconds the database's time, because this process may wait long for a processor
     */
    record Progress(long done, double seconds) {}

    Progress progress(Bank bank) throws SQLException {
        String done = hasSagas() ? "SUM(balance) / 3 FROM account" : "-COUNT(*) FROM coordkit_outbox";
        try (Connection connection = bank.pool().getConnection()) {
            return Statements.on(connection)
                    .one(
                            row -> new Progress(row.getLong(2), row.getDouble(1)),
                            "SELECT EXTRACT(EPOCH FROM now()), " + done);
        }
    }
}
