package io.coordkit.txn.twophase.connections;

import static io.coordkit.testkit.internal.RawType.raw;
import static io.coordkit.txn.twophase.TestShop.MAX_WAIT;
import static io.coordkit.txn.twophase.TestShop.call;
import static io.coordkit.txn.twophase.TestShop.insert;
import static io.coordkit.txn.twophase.TestShop.run;
import static io.coordkit.txn.twophase.TestShop.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.twophase.TestShop;
import io.coordkit.txn.twophase.TestShop.Kind;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaParticipant;
import io.coordkit.txn.twophase.XaSources;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Data sources, bodies and tables that are awkward, but ordinary. */
class AwkwardSourcesTest {
    private static final InheritableThreadLocal<String> TENANT = new InheritableThreadLocal<>();

    /** Its connections come with SERIALIZABLE and without auto-commit. */
    private static XADataSource strict(XADataSource source) {
        return (XADataSource) Proxy.newProxyInstance(
                XADataSource.class.getClassLoader(), new Class<?>[] {XADataSource.class}, (proxy, getXa, none) -> {
                    XAConnection physical = source.getXAConnection();
                    Connection connection = physical.getConnection();
                    connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
                    connection.setAutoCommit(false);
                    return Proxy.newProxyInstance(
                            XAConnection.class.getClassLoader(),
                            new Class<?>[] {XAConnection.class},
                            (same, method, arguments) -> method.getName().equals("getConnection")
                                    ? connection
                                    : method.invoke(physical, arguments));
                });
    }

    @ParameterizedTest
    @EnumSource
    void aSourceWithoutAutoCommit_thatIsSerializable_works(Kind kind) throws Exception {
        try (TestShop shop = new TestShop(kind)) {
            XADataSource source = strict(shop.source());
            XaParticipant<byte[]> other = shop.open(TestShop.participant(
                            XaDatabase.of("shop", source),
                            (db, call, payload) -> db.execute(insert("p" + call.branch())))
                    .endsAlone(MAX_WAIT));
            TwoPhase coordinator = shop.open(shop.builder(XaDatabase.of("shop", source), true)
                    .home("home")
                    .participant("other", other));
            run(coordinator, shop.name() + "-1", tx -> write(tx, insert("a")));
            run(coordinator, shop.name() + "-2", tx -> write(tx, insert("b")) + tx.enlist(raw("other"), new byte[1]));
            for (Operation each : List.of(Operation.CAN_COMMIT, Operation.PRE_COMMIT, Operation.CONFIRM)) {
                assertThat(call(other, shop.name(), each)).isEqualTo(new BranchReply.Done());
            }
            coordinator.resolve(shop.name() + "-3");
            assertThat(run(coordinator, shop.name() + "-3", tx -> write(tx, insert("c"))))
                    .isInstanceOf(Outcome.Aborted.class);
            assertThat(shop.items()).containsExactly("a", "b", "p1", "p2");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aBodyThatMovesToAnotherSchema_doesNotMoveItsOutcome(Kind kind) throws Exception {
        try (TestShop shop = new TestShop(kind)) {
            String other = shop.name() + "_other";
            shop.execute("CREATE SCHEMA " + other);
            String move = switch (kind) {
                case H2 -> "SET SCHEMA ";
                case MARIADB -> "USE ";
                case POSTGRESQL -> "SET LOCAL search_path TO ";
            };
            TwoPhase coordinator = shop.coordinator(shop.source(), true);
            assertThat(run(coordinator, shop.name(), tx -> write(tx, insert("a"), move + other)))
                    .isInstanceOf(Outcome.Committed.class);
            assertThat(coordinator.resolve(shop.name()).state()).isEqualTo(TxnState.COMMITTED);
        }
    }

    @Test
    void theSource_neverSeesTheTenantOfACaller() throws Exception {
        Set<String> seen = ConcurrentHashMap.newKeySet();
        try (TestShop shop = new TestShop(Kind.H2)) {
            TENANT.set("opener");
            XADataSource routing = (XADataSource) Proxy.newProxyInstance(
                    XADataSource.class.getClassLoader(), new Class<?>[] {XADataSource.class}, (proxy, getXa, none) -> {
                        seen.add(String.valueOf(TENANT.get()));
                        return shop.source().getXAConnection();
                    });
            TwoPhase coordinator = shop.coordinator(routing, true);
            TENANT.set("caller");
            run(coordinator, "one", tx -> write(tx, insert("a")));
        } finally {
            TENANT.remove();
        }
        assertThat(seen).containsExactly("opener");
    }

    @Test
    void aReasonThatTheDatabaseCannotStore_stillAborts() {
        try (TestShop shop = new TestShop(Kind.POSTGRESQL)) {
            String latin = shop.name() + "_latin";
            shop.execute("CREATE DATABASE " + latin + " ENCODING 'LATIN1' LOCALE 'C' TEMPLATE template0");
            TwoPhase coordinator = shop.coordinator(XaSources.of(shop.url().replace(shop.name(), latin)), true);
            assertThat(coordinator.admin().force("one", false, "costs 5 €").state())
                    .isEqualTo(TxnState.ABORTED);
        }
    }

    @Test
    void thePurgeOfAPartitionedGuard_keepsRecentRows() {
        try (TestShop shop = new TestShop(Kind.POSTGRESQL)) {
            shop.execute(
                    "CREATE TABLE coordkit_xa_guard (gid VARCHAR(64) COLLATE \"C\", branch VARCHAR(32) COLLATE \"C\","
                            + " payload_hash CHAR(64) NOT NULL, done_ms BIGINT NOT NULL, PRIMARY KEY (gid, branch))"
                            + " PARTITION BY LIST (gid)",
                    "CREATE TABLE guard_old PARTITION OF coordkit_xa_guard FOR VALUES IN ('old')",
                    "CREATE TABLE guard_others PARTITION OF coordkit_xa_guard DEFAULT",
                    "INSERT INTO coordkit_xa_guard (gid, branch, payload_hash, done_ms)"
                            + " VALUES ('old', '1', '', 0), ('recent', '1', '', 9000000000000)");
            shop.open(TestShop.participant(XaDatabase.of("shop", shop.source()), (db, call, payload) -> {}));
            Patiently.await(
                    "the purge has run",
                    MAX_WAIT,
                    () -> shop.query("SELECT gid FROM guard_old").isEmpty());
            assertThat(shop.query("SELECT gid FROM coordkit_xa_guard")).containsExactly("recent");
        }
    }

    @Test
    void anOwnStatementThatTakesTooLong_isEndedOnTheServer() {
        try (TestShop shop = new TestShop(Kind.POSTGRESQL);
                Handle operator = Jdbi.open(shop.url())) {
            XaDatabase database = XaDatabase.of("shop", shop.source()).withAnswerTimeout(Duration.ofSeconds(5));
            TwoPhase coordinator = shop.open(shop.builder(database, true));
            operator.begin().execute("INSERT INTO coordkit_xa_outcome VALUES ('one', 0, '', 0, NULL)");
            try {
                assertThatThrownBy(() -> coordinator.resolve("one")).isInstanceOf(TxnException.class);
                String waiting =
                        "SELECT pid FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND datname = current_database()";
                Patiently.await(
                        "no session waits", MAX_WAIT, () -> shop.query(waiting).isEmpty());
            } finally {
                operator.rollback();
            }
        }
    }
}
