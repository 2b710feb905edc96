package io.coordkit.txn.twophase;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.UrlDataSource;
import io.coordkit.testkit.sql.InSurroundings;
import io.coordkit.testkit.sql.Surroundings;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.TxnLog;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The cases of {@link XaSurroundingsTest} in which the log, the XA database and the application share one schema. */
record XaOnOneSchema(Surroundings surroundings) {
    private static final Duration MAX_WAIT = Duration.ofSeconds(20);
    private static final int EACH = 20;

    /** Enough to meet each state in which a careless pool hands out its connections. */
    private static final int ORDERS = 14;

    @InSurroundings
    void branchAndOwnWrites_areCommittedWithTheDecision() throws InterruptedException {
        surroundings.execute("CREATE TABLE item (id VARCHAR(64))");
        try (TwoPhase coordinator =
                surroundings.open(pool -> coordinator(SqlTxnLog.using(pool)).open())) {
            for (int i = 0; i < ORDERS; i++) {
                Outcome<String> outcome = coordinator
                        .begin("order-" + UUID.randomUUID())
                        .timeout(MAX_WAIT)
                        .awaitPhase2(MAX_WAIT)
                        .run(
                                tx -> insert(tx.connection("shop"), "branch"),
                                (connection, value) -> insert(connection, "own"));
                assertThat(outcome).isInstanceOf(Outcome.Committed.class);
                assertThat(surroundings.query("SELECT id FROM item")).containsExactlyInAnyOrder("branch", "own");
                surroundings.execute("DELETE FROM item");
            }
        }
    }

    /** Coordinators and participants delete old rows at their start. */
    @InSurroundings
    void purges_deleteOnlyOldRows() {
        try (TxnLog log = SqlTxnLog.using(new UrlDataSource(surroundings.jdbcUrl()))) {
            whileOpen(log, () -> {});
            long now = log.now().toEpochMilli();
            fill("coordkit_xa_outcome (gid, committed, reason, decided_ms)", "1, ''", now);
            fill("coordkit_xa_guard (gid, branch, payload_hash, done_ms)", "'1', ''", now);
            fill(
                    "coordkit_xa_three_phase (gid, branch, state, home, coordinator, deadline_ms, changed_ms, decided, decided_ms)",
                    "'1', 'Y', 'home', 'first/1', 1, 1, 'C'",
                    now);
            List<String> tables = List.of("coordkit_xa_outcome", "coordkit_xa_guard", "coordkit_xa_three_phase");
            whileOpen(
                    log,
                    () -> tables.forEach(table -> Patiently.await(
                            "the old rows of " + table + " are deleted",
                            MAX_WAIT,
                            () -> rows(table, "old").isEmpty())));
            assertThat(tables)
                    .allSatisfy(
                            table -> assertThat(rows(table, "new")).as(table).hasSize(EACH));
        }
    }

    private XaDatabase database() {
        return XaDatabase.of("shop", XaSources.of(surroundings.jdbcUrl()));
    }

    private TwoPhaseCoordinator.Builder coordinator(TxnLog log) {
        return TwoPhaseCoordinator.builder().log(log).database(database());
    }

    @SuppressWarnings("try") // both only need to be open
    private void whileOpen(TxnLog log, Runnable task) {
        try (TwoPhase coordinator = coordinator(log).onePhase().open();
                XaParticipant<byte[]> participant = XaParticipant.<byte[]>on(
                                database(), (handle, call, payload) -> {}, bytes -> bytes)
                        .asks("home", inquiry -> new CompletableFuture<>())
                        .endsAlone(MAX_WAIT)
                        .open()) {
            task.run();
        }
    }

    /** Inserts old and new rows in turn. The first column is the gid, and the last one is the time. */
    private void fill(String tableAndColumns, String otherValues, long now) {
        surroundings.execute(IntStream.range(0, EACH)
                .mapToObj(i -> "('old-%s', %s, 1), ('new-%s', %s, %s)".formatted(i, otherValues, i, otherValues, now))
                .collect(Collectors.joining(", ", "INSERT INTO " + tableAndColumns + " VALUES ", "")));
    }

    private List<String> rows(String table, String age) {
        return surroundings.query("SELECT gid FROM " + table + " WHERE gid LIKE '" + age + "-%'");
    }

    private String insert(Connection connection, String id) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("INSERT INTO " + surroundings.schema() + ".item VALUES ('" + id + "')");
        }
        return id;
    }
}
