package io.coordkit.product.kit;

import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static io.coordkit.product.fixtures.Bookshop.PACKER;
import static io.coordkit.product.fixtures.Bookshop.STOCK;
import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.http.HttpAccess;
import java.net.InetSocketAddress;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The message names what is missing, and how to add it with {@link Coordkit#on} and in Spring. */
class ForgottenDeclarationsTest {
    private static final HttpAccess ACCESS = HttpAccess.secret("the-secret-of-this-test");
    private static final Saga<String> SHIPMENT = Saga.named("shipment", 1, Codec.text())
            .step(SagaStep.<String, String, String>remote("pack", PACKER, (step, book) -> book));

    private final Bookshop shop = new Bookshop(Database.H2);

    @AfterEach
    void closeDatabase() {
        shop.close();
    }

    @Test
    void participantOfTcc() {
        try (Coordkit kit =
                Coordkit.on(shop.pool).participant(STOCK, Bookshop.stock()).open()) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> kit.tcc().begin("order-1").run(tx -> tx.enlist(raw("wallet"), new byte[0])))
                    .withMessage("This service has no participant 'wallet', only [stock]. Add it with"
                            + " Coordkit.on(...).participant(...). In Spring, define a bean with @Participant, or set"
                            + " coordkit.tcc.participants.wallet to the URL of its service");
        }
    }

    @Test
    void participantAndDatabaseOfTwoPhaseCommit() {
        try (Coordkit kit = Coordkit.on(shop.pool).open()) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> kit.twoPhase().begin("order-1").run(tx -> tx.enlist(raw("stock"), new byte[0])))
                    .withMessageContainingAll(
                            "no participant 'stock'",
                            "Coordkit.on(...).participant(...)",
                            "coordkit.two-phase.participants.stock");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> kit.twoPhase().begin("order-2").run(tx -> tx.connection("books")))
                    .withMessageContainingAll(
                            "no database 'books'",
                            "Coordkit.on(...).xaDatabase(...)",
                            "coordkit.two-phase.databases.books.jdbc-url");
        }
    }

    @Test
    void participantAtTheOtherService() throws InterruptedException {
        try (Bookshop warehouseDb = new Bookshop(Database.H2);
                Coordkit warehouse = Coordkit.on(warehouseDb.pool)
                        .serve(PACKER, Bookshop.packer())
                        .listen(new InetSocketAddress("localhost", 0), ACCESS)
                        .open();
                Coordkit kit = Coordkit.on(shop.pool)
                        .participant(STOCK, "http://localhost:" + warehouse.port(), ACCESS)
                        .set("coordkit.require-server", "false")
                        .open()) {
            assertThat(kit.tcc().begin("order-1").timeout(MAX_WAIT).run(tx -> tx.enlist(STOCK, "atlas")))
                    .isInstanceOf(Outcome.Aborted.class)
                    .asString()
                    .contains("stock", "Coordkit.on(...).serve(...)", "In Spring");
        }
    }

    @Test
    void saga() {
        try (Coordkit kit = Coordkit.on(shop.pool).open()) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> kit.sagas().start(SHIPMENT, "order-1", "atlas"))
                    .withMessageContainingAll("shipment", "Coordkit.on(...).saga(...)", "bean of type Saga")
                    .withMessageNotContaining("to register");
        }
    }

    @Test
    void participantOfASaga() {
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(Coordkit.on(shop.pool).saga(SHIPMENT)::open)
                .withMessageContainingAll(
                        "'packer'", "Coordkit.on(...).participant(...)", "coordkit.sagas.participants.packer");
    }

    @Test
    void destination() throws SQLException {
        try (Coordkit kit = Coordkit.on(shop.pool).open()) {
            kit.outbox()
                    .inTransaction(connection -> kit.outbox().send(connection, "mail", null, Codec.text(), "atlas"));

            assertThatExceptionOfType(TxnException.class)
                    .isThrownBy(() -> kit.awaitIdle(Duration.ofMillis(100)))
                    .withMessageContainingAll(
                            "'mail'", "Coordkit.on(...).destination(...)", "bean of type Destination");
        }
    }
}
