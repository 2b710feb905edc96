package examples.manual;

import static examples.manual.CallChainExample.SUPPLIER;
import static examples.manual.CallChainExample.WAREHOUSE;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.tcc.TccSteps;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.h2.jdbcx.JdbcDataSource;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Test;

/** The last participant of a call chain shares the outcome of the order. */
class CallChainExampleTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final HttpAccess ACCESS = HttpAccess.secret("the-secret-of-this-test");
    private static final ParticipantType<String, Void> PAYMENTS = ParticipantType.of("payments", Codec.text());

    private final List<String> atSupplier = new CopyOnWriteArrayList<>();
    private final JdbcDataSource warehouseDb = newDatabase();
    private final int shopPort = FreePort.find();
    private final int warehousePort = FreePort.find();

    private static JdbcDataSource newDatabase() {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0;DB_CLOSE_DELAY=-1");
        return database;
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    private Coordkit openSupplier() {
        TccSteps<String, Void> steps = TccSteps.of(
                (_, _) -> null,
                (_, book, _) -> atSupplier.add("sold " + book),
                (_, book, _) -> atSupplier.add("returned " + book));
        return Coordkit.on(newDatabase())
                .serve(SUPPLIER, steps)
                .asks("warehouse", url(warehousePort), ACCESS)
                .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), ACCESS)
                .open();
    }

    private Coordkit openShop() {
        TccSteps<String, Void> payments = TccSteps.of(
                (_, customer) -> {
                    if (customer.equals("poor")) {
                        throw new RefusedException("no money");
                    }
                    return null;
                },
                (_, _, _) -> {},
                (_, _, _) -> {});
        return Coordkit.on(newDatabase())
                .name("shop")
                .participant(WAREHOUSE, url(warehousePort), ACCESS)
                .participant(PAYMENTS, payments)
                .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), shopPort), ACCESS)
                .open();
    }

    @Test
    void theSupplier_sharesTheOutcomeOfEachOrder() throws Exception {
        try (Handle db = Jdbi.open(warehouseDb);
                Coordkit supplier = openSupplier();
                var _ = CallChainExample.openWarehouse(
                        warehouseDb, warehousePort, url(shopPort), url(supplier.port()), ACCESS);
                Coordkit shop = openShop()) {
            db.execute("CREATE TABLE backorder (gid VARCHAR(64) PRIMARY KEY, book VARCHAR(64), is_sold BOOLEAN)");
            for (String customer : List.of("rich", "poor")) {
                var _ = shop.tcc()
                        .begin(customer)
                        .timeout(MAX_WAIT)
                        .awaitPhase2(MAX_WAIT)
                        .run(tx -> {
                            tx.call(WAREHOUSE, "the " + customer + " atlas");
                            return tx.call(PAYMENTS, customer);
                        });
            }

            assertThat(atSupplier).containsExactly("sold the rich atlas", "returned the poor atlas");
            assertThat(db.select("SELECT gid || ' ' || is_sold FROM backorder")
                            .mapTo(String.class)
                            .list())
                    .containsExactly("rich TRUE");
        }
    }
}
