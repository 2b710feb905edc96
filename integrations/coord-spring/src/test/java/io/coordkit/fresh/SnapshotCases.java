package io.coordkit.fresh;

import static io.coordkit.fresh.Caller.BOOK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Mutex;
import io.coordkit.outbox.Outbox;
import io.coordkit.sql.SqlFence;
import io.coordkit.txn.Tcc;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.annotation.Isolation;

/** Under REPEATABLE READ, a read under a lock sees the latest rows, or is rejected. */
abstract class SnapshotCases {
    private static final String READ = Data.READ + BOOK;
    private static final String ORDER = "INSERT INTO purchase (buyer) VALUES (1)";

    private final Store store;
    private final String url;
    private final boolean isPostgreSql;

    SnapshotCases(Store store, String url, boolean isPostgreSql) {
        this.store = store;
        this.url = url;
        this.isPostgreSql = isPostgreSql;
    }

    @BeforeEach
    void reset() {
        store.reset();
    }

    private void repeatable(Runnable work) {
        Store.run(store.jdbcManager(), settings -> settings.setIsolationLevel(Isolation.REPEATABLE_READ.value()), work);
    }

    private void locked(Runnable work) {
        store.locked(Store.Api.LOCK_CLIENT, BOOK, work);
    }

    @Test
    void renewedSnapshot_seesNewRows_andStaysRepeatable_andRollsBack() {
        assertThatThrownBy(() -> repeatable(() -> {
                    store.number(READ);
                    store.elsewhere.update(ORDER);
                    locked(() -> {
                        assertThat(store.number(Data.ORDERS + 1)).isOne();
                        store.elsewhere.update(ORDER);
                        assertThat(store.number(Data.ORDERS + 1)).isOne();
                        store.jdbc.update("UPDATE stock SET n = 0");
                    });
                    throw new CancellationException();
                }))
                .isInstanceOf(CancellationException.class);

        assertThat(store.sold(BOOK)).isZero();
    }

    @Test
    void writeUnderTheLock_renewsFirst_soThatReadsMayFollow() {
        repeatable(() -> {
            store.number(READ);
            store.elsewhere.update("UPDATE stock SET n = 5");
            locked(() -> {
                store.jdbc.update(ORDER);
                assertThat(store.number(READ)).isEqualTo(5);
            });
        });
    }

    @Test
    void checkThenInsert_afterAWrite_isRejected_alsoInALongTransaction() {
        assertThatThrownBy(() -> repeatable(() -> {
                    store.jdbc.update(ORDER);
                    for (int i = 0; i < 100; i++) {
                        store.number(READ);
                    }
                    locked(() -> store.number(Data.ORDERS + 2));
                }))
                .hasStackTraceContaining("under lock 'row:9'")
                .hasStackTraceContaining("READ_COMMITTED");
    }

    /** On PostgreSQL, the insert starts the snapshot, and a locking read uses it too. */
    @Test
    void lockingRead_afterAWrite_seesNewRows_orIsRejected() {
        Runnable program = () -> repeatable(() -> {
            store.jdbc.update(ORDER);
            store.elsewhere.update("INSERT INTO stock (id) VALUES (5)");
            locked(() -> assertThat(store.jdbc.queryForList(Data.READ + "5 FOR UPDATE"))
                    .hasSize(1));
        });

        if (isPostgreSql) {
            assertThatThrownBy(program::run).hasStackTraceContaining("READ_COMMITTED");
        } else {
            program.run();
        }
    }

    @Test
    void openCursor_preventsTheCommit() {
        assertThatThrownBy(() -> repeatable(() -> store.jdbc.execute((ConnectionCallback<?>) connection -> {
                    try (PreparedStatement query = connection.prepareStatement("SELECT id FROM stock")) {
                        query.setFetchSize(1);
                        query.executeQuery().next();
                        locked(() -> store.number(READ));
                        return true;
                    }
                })))
                .hasStackTraceContaining("opened a cursor");
    }

    @Test
    void withoutATransaction_nothingIsRejected() {
        store.jdbc.execute((ConnectionCallback<?>) connection -> {
            connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            JdbcTemplate same = on(connection);
            same.queryForList(READ);
            same.update(ORDER);
            locked(() -> same.queryForList(READ));
            return true;
        });
    }

    /** The classifier lets these pass on MySQL. This asks the server whether it is right. */
    @Test
    void statementsThatStartNoSnapshot_letALaterReadSeeTheLatestRow() {
        List<String> harmless = isPostgreSql
                ? List.of("SHOW timezone", "SET LOCAL lock_timeout = 1000", "SAVEPOINT s")
                : List.of(
                        "SHOW STATUS LIKE 'Uptime'",
                        "SHOW VARIABLES LIKE 'port'",
                        "SHOW WARNINGS",
                        "SELECT LAST_INSERT_ID(), DATABASE(), @@port",
                        "INSERT INTO purchase (buyer) SELECT total FROM cart",
                        "UPDATE cart SET total = (SELECT MAX(id) FROM line)",
                        "SELECT 1 FROM cart JOIN line ON cart_id = cart.id FOR UPDATE",
                        "SAVEPOINT s");
        repeatable(() -> {
            harmless.forEach(store.jdbc::execute);
            store.elsewhere.update("UPDATE stock SET n = 5");
            locked(() -> assertThat(store.number(READ)).isEqualTo(5));
        });
    }

    @Test
    void ownStatementsOfCoordkit_startNoSnapshot_andAreNotRejected() {
        Store.run(store.jdbcManager(), settings -> {}, () -> {
            callCoordkit();
            locked(() -> store.number(READ));
        });
        Store.run(store.jdbcManager(), settings -> {}, () -> {
            store.number(READ);
            store.jdbc.update(ORDER);
            locked(this::callCoordkit);
        });
    }

    private void callCoordkit() {
        Mutex mutex = store.beans.getBean(LockClient.class).mutex("fenced");
        store.beans.getBean(Outbox.class).send("mail", null, new byte[1]);
        try (Hold hold = mutex.acquire(Duration.ofMinutes(1))) {
            store.jdbc.execute(
                    (ConnectionCallback<?>) connection -> new SqlFence("stock", "id", 1).enter(connection, "1", hold));
            store.beans
                    .getBean(Tcc.class)
                    .begin(UUID.randomUUID().toString())
                    .run(tx -> true)
                    .orElseThrow();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static JdbcTemplate on(Connection connection) {
        return new JdbcTemplate(new SingleConnectionDataSource(connection, true));
    }

    private void readLockRead(Connection connection) {
        on(connection).queryForList(READ);
        locked(() -> on(connection).queryForList(READ));
    }

    @Test
    void transactionsOfCoordkit_withoutSpring_rejectAnOldRead_thatTheyCannotRenew() throws Exception {
        String repeatable =
                isPostgreSql ? url + "&options=-c%20default_transaction_isolation=repeatable%5C%20read" : url;
        try (Coordkit kit = Coordkit.open(CoordkitConfig.fromMap(Map.of(
                "coordkit.tcc.log", repeatable,
                "coordkit.two-phase.log", repeatable,
                "coordkit.two-phase.databases.shop.jdbc-url", repeatable)))) {
            assertThatThrownBy(() -> kit.twoPhase()
                            .begin(UUID.randomUUID().toString())
                            .run(tx -> {
                                on(tx.connection("shop")).update("INSERT INTO purchase (buyer) VALUES (1)");
                                readLockRead(tx.connection("shop"));
                                return true;
                            })
                            .orElseThrow())
                    .hasStackTraceContaining("READ_COMMITTED");
            assertThatThrownBy(() -> kit.tcc()
                            .begin(UUID.randomUUID().toString())
                            .run(tx -> true, (connection, value) -> readLockRead(connection))
                            .orElseThrow())
                    .hasStackTraceContaining("READ_COMMITTED");
            kit.twoPhase()
                    .begin(UUID.randomUUID().toString())
                    .run(tx -> {
                        readLockRead(tx.connection("shop"));
                        return true;
                    })
                    .orElseThrow();
        }
    }
}
