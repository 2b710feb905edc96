package io.coordkit.product.stores;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.Coordkit;
import io.coordkit.internal.sql.Statements;
import io.coordkit.lock.Hold;
import io.coordkit.outbox.Outbox;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaSignal;
import io.coordkit.saga.SagaStep;
import io.coordkit.sql.SqlFence;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With the defaults of MariaDB 11.8, a transaction cannot write a row that has changed since its first read. */
class SnapshotIsolationTest {
    private static final SagaSignal<String> PAID = SagaSignal.named("paid", Codec.text());
    private static final Saga<String> WAITING = Saga.named("payment", 1, Codec.text())
            .step(SagaStep.<String, String>signal(PAID, Duration.ofHours(1), (step, text, paid) -> {}));

    @ParameterizedTest
    @ValueSource(strings = {"inbox", "outbox", "cancel", "fence"})
    void aConflictInTheCallersTransaction_hasTheStandardState_andRemediesThatWork(String part) throws Exception {
        try (Bookshop shop = new Bookshop(Database.MARIADB);
                Coordkit kit = Coordkit.on(shop.pool).saga(WAITING).open()) {
            Call call = callOf(part, shop, kit);

            assertThatThrownBy(() -> overlap(shop, kit, call, "REPEATABLE READ", "ON"))
                    .isInstanceOfSatisfying(
                            SQLTransactionRollbackException.class,
                            e -> assertThat(e.getSQLState()).isEqualTo("40001"))
                    .message()
                    .containsOnlyOnce("READ COMMITTED")
                    .contains("innodb_snapshot_isolation");

            overlap(shop, kit, call, "READ COMMITTED", "ON");
            overlap(shop, kit, call, "REPEATABLE READ", "OFF");
        }
    }

    private interface Call {
        void run(Connection connection, String id) throws Exception;
    }

    private static Call callOf(String part, Bookshop shop, Coordkit kit) throws SQLException {
        Outbox outbox = kit.outbox();
        return switch (part) {
            case "inbox" -> (connection, id) -> kit.inbox("pay").once(connection, id, same -> {});
            case "outbox" -> (connection, id) -> outbox.send(connection, "mail", id, Codec.text(), "text");
            case "cancel" ->
                (connection, id) ->
                        kit.sagas().find("waiting-" + id).orElseThrow().cancel(connection, "moved");
            default -> {
                Database.execute(
                        shop.pool, "CREATE TABLE stock (id INT PRIMARY KEY, fence_era INT, fence_token BIGINT)");
                Database.execute(shop.pool, "INSERT INTO stock VALUES (1, 0, 0)");
                yield (connection, id) -> {
                    try (Hold hold = kit.locks().mutex("stock").acquire(Duration.ofMinutes(1))) {
                        assertThat(new SqlFence("stock", "id", 0).enter(connection, "1", hold))
                                .isTrue();
                    }
                };
            }
        };
    }

    /** Two transactions read. Then each makes the same call, and commits. */
    private static void overlap(Bookshop shop, Coordkit kit, Call call, String level, String snapshots)
            throws Exception {
        String id = UUID.randomUUID().toString();
        kit.sagas().start(WAITING, "waiting-" + id, "text");
        Patiently.await(
                "the wait",
                Duration.ofMinutes(1),
                () -> kit.sagas()
                        .admin()
                        .show("waiting-" + id)
                        .orElseThrow()
                        .waitsFor()
                        .isPresent());
        try (Connection first = DriverManager.getConnection(shop.pool.getJdbcUrl());
                Connection second = DriverManager.getConnection(shop.pool.getJdbcUrl())) {
            for (Connection each : List.of(first, second)) {
                Statements sql = Statements.on(each);
                sql.execute("SET SESSION innodb_snapshot_isolation = " + snapshots);
                sql.execute("SET SESSION TRANSACTION ISOLATION LEVEL " + level);
                each.setAutoCommit(false);
                sql.execute("SELECT * FROM effect");
            }
            for (Connection each : List.of(first, second)) {
                call.run(each, id);
                each.commit();
            }
        }
    }
}
