package io.coordkit.product.stores;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.internal.sql.Statements;
import io.coordkit.lock.Hold;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.saga.SqlSagas;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On MariaDB, a transaction cannot use a table that is newer than its first read. */
class FirstUseInTransactionTest {
    private static final Saga<String> SAGA =
            Saga.named("mail", 1, Codec.text()).then(SagaStep.<String>local("tell", (step, text) -> {}));

    @ParameterizedTest
    @ValueSource(strings = {"outbox", "inbox", "sagas"})
    void partThatJoinsTheTransaction_worksOrNamesTheRemedy(String part) throws Exception {
        try (Bookshop shop = new Bookshop(Database.MARIADB);
                Coordkit kit = Coordkit.on(shop.pool).open();
                Connection connection = afterFirstRead(shop.pool)) {
            try {
                use(part, shop, kit, connection);
            } catch (SQLException e) { // whether an insert fails depends on the server's version
                assertThat(e.getMessage()).contains("after this transaction began", "run it again");
                connection.rollback();
                use(part, shop, kit, connection);
            }
            connection.commit();
        }
    }

    private static void use(String part, Bookshop shop, Coordkit kit, Connection connection) throws SQLException {
        switch (part) {
            case "outbox" -> kit.outbox().send(connection, "mail", "key", Codec.text(), "text");
            case "inbox" ->
                assertThat(kit.inbox("mail").once(connection, "id", same -> {})).isTrue();
            default -> {
                try (Sagas sagas = SqlSagas.builder(shop.pool).open()) {
                    sagas.register(SAGA);
                    sagas.start(connection, SAGA, "id", "text");
                }
            }
        }
    }

    @Test
    void partsWithTheirOwnConnections_work() throws Exception {
        try (Bookshop shop = new Bookshop(Database.MARIADB);
                Coordkit kit = Coordkit.on(shop.pool).open();
                Connection connection = afterFirstRead(shop.pool);
                Hold hold = kit.locks().mutex("first").acquire(Duration.ofMinutes(1))) {
            hold.check();
            assertThat(kit.ids("order").next()).isOne();
            assertThat(kit.tcc().begin("first").run(tx -> "done")).isEqualTo(new Outcome.Committed<>("first", "done"));
            connection.commit();
        }
    }

    private static Connection afterFirstRead(DataSource database) throws SQLException {
        Database.execute(database, "CREATE TABLE earlier (id INT)");
        Connection connection = database.getConnection();
        connection.setAutoCommit(false);
        Statements.on(connection).execute("SELECT * FROM earlier");
        return connection;
    }
}
