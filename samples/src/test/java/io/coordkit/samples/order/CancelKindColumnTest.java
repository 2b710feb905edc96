package io.coordkit.samples.order;

import static org.assertj.core.api.Assertions.assertThat;

import com.mysql.cj.jdbc.MysqlDataSource;
import io.coordkit.samples.proto.CancelKind;
import io.coordkit.samples.proto.OrderState;
import io.coordkit.samples.service.DbKind;
import io.coordkit.testkit.server.Servers;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import java.util.UUID;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Databases of release 1, whose table of orders has no column for the kind of a cancellation. */
@Tag("extended")
class CancelKindColumnTest {
    @TempDir
    private Path directory = Path.of("unset");

    private DataSource released(DbKind kind) throws IOException, SQLException {
        DataSource database = switch (kind) {
            case H2 -> {
                JdbcDataSource h2 = new JdbcDataSource();
                h2.setURL("jdbc:h2:file:" + directory.resolve("order") + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
                yield h2;
            }
            case MYSQL -> {
                MysqlDataSource mySql = new MysqlDataSource();
                mySql.setURL(Servers.shared()
                        .mariaDb()
                        .createDatabase("kinds_" + UUID.randomUUID().toString().replace('-', '_')));
                yield mySql;
            }
            case POSTGRESQL -> throw new IllegalArgumentException("The first release did not support " + kind);
        };
        try (InputStream script = getClass().getResourceAsStream("first-release/orders-" + kind + ".sql")) {
            assertThat(script).isNotNull();
            for (String sql : new String(script.readAllBytes(), StandardCharsets.UTF_8).split(";\\s*", -1)) {
                if (!sql.isBlank()) {
                    execute(database, sql);
                }
            }
        }
        execute(database, insert("OLD", 1, "CANCELLED"));
        return database;
    }

    private static void execute(DataSource database, String... statements) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    /** The statement by which release 1 stores an order. */
    private static String insert(String orderNo, int id, String state) {
        return "INSERT INTO orders (order_no, order_id, gid, customer, state, reason, amount_cents)" + " VALUES ('"
                + orderNo + "', " + id + ", 'order:" + orderNo + "', 'ann', '" + state + "', '', 100)";
    }

    private static Optional<CancelKind> kind(OrderStore store, String orderNo) {
        return store.find(orderNo)
                .filter(order -> order.state() == OrderState.ORDER_CANCELLED)
                .map(OrderRow::kind);
    }

    private static void assertKeepsKinds(DataSource database) {
        OrderStore store = OrderStore.in(database);
        store.cancelIfPending("NEW", "no tea", CancelKind.OUT_OF_STOCK);

        assertThat(kind(store, "NEW")).hasValue(CancelKind.OUT_OF_STOCK);
        assertThat(kind(store, "OLD")).hasValue(CancelKind.CANCEL_KIND_UNSPECIFIED);
    }

    @ParameterizedTest
    @EnumSource(names = {"H2", "MYSQL"})
    void releasedTable_getsTheColumn_andReleasedServicesCanStillUseIt(DbKind kind) throws Exception {
        DataSource database = released(kind);
        OrderStore.in(database);

        execute(database, insert("NEW", 2, "PENDING"));

        assertKeepsKinds(database);
    }

    @ParameterizedTest
    @EnumSource(names = {"H2", "MYSQL"})
    void tableWithAPreparedTransaction_isUsedWithoutTheColumn_untilTheNextStart(DbKind kind) throws Exception {
        DataSource database = released(kind);
        execute(database, insert("FIRST", 2, "PENDING"));
        boolean h2 = kind == DbKind.H2;
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(!h2);
            statement.execute(h2 ? "SET LOCK_TIMEOUT 1000" : "XA START 'left'");
            statement.execute(insert("NEW", 3, "PENDING"));
            if (!h2) {
                statement.execute("XA END 'left'");
            }
            statement.execute(h2 ? "PREPARE COMMIT left_over" : "XA PREPARE 'left'");

            OrderStore store = OrderStore.in(database);
            store.cancelIfPending("FIRST", "no tea", CancelKind.OUT_OF_STOCK);
            assertThat(kind(store, "FIRST")).hasValue(CancelKind.CANCEL_KIND_UNSPECIFIED);

            statement.execute(h2 ? "COMMIT" : "XA COMMIT 'left'");
        }

        assertKeepsKinds(database);
    }

    @Test
    void copyThatACrashInterrupted_isRepeated() throws Exception {
        DataSource database = released(DbKind.H2);
        execute(database, insert("NEW", 2, "PENDING"), "ALTER TABLE orders RENAME TO orders_before_cancel_kind");

        assertKeepsKinds(database);
        assertThat(OrderStore.in(database).inState("PENDING")).isEmpty();
    }
}
