package io.coordkit.product.kit;

import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static io.coordkit.product.fixtures.Bookshop.STOCK;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.ServiceAccess;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.http.HttpAccess;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A service gets its name while work that it began without one is unfinished. */
@Tag("slow")
@Tag("extended")
class LaterNameTest {
    /** The log of billing must not answer, because it would cancel a transaction that it does not know. */
    @ParameterizedTest
    @CsvSource({"http, shop", "http, default", "grpc, shop", "grpc, default"})
    void aRemoteParticipant_getsTheOutcome_fromTheLogWithItsMark(String scheme, String askedName)
            throws InterruptedException {
        ServiceAccess access = scheme.equals("http") ? HttpAccess.open() : Access.open();
        String host = scheme + "://localhost:";
        InetSocketAddress anyPort = new InetSocketAddress("localhost", 0);
        try (Bookshop shopDb = new Bookshop(Database.H2);
                Bookshop billingDb = new Bookshop(Database.H2);
                Bookshop stockDb = new Bookshop(Database.H2)) {
            Coordkit first =
                    warehouse(stockDb).asksNobody().listen(anyPort, access).open();
            try (first;
                    Coordkit unnamed = Coordkit.on(shopDb.pool)
                            .participant(STOCK, host + first.port(), access)
                            .set("coordkit.require-server", "false")
                            .open()) {
                unnamed.tcc()
                        .begin("order-1")
                        .timeout(MAX_WAIT)
                        .run(tx -> {
                            String reserved = tx.call(STOCK, "atlas");
                            first.close();
                            return reserved;
                        })
                        .orElseThrow();
            }

            String nowhere = host + FreePort.find();
            try (Coordkit shop = Coordkit.on(shopDb.pool)
                            .name("shop")
                            .participant(STOCK, nowhere, access)
                            .listen(anyPort, access)
                            .open();
                    Coordkit billing = Coordkit.on(billingDb.pool)
                            .name("billing")
                            .participant(STOCK, nowhere, access)
                            .listen(anyPort, access)
                            .open();
                    Coordkit warehouse = warehouse(stockDb)
                            .asks("billing", host + billing.port(), access)
                            .asks(askedName, host + shop.port(), access)
                            .listen(anyPort, access)
                            .open()) {
                warehouse.awaitIdle(MAX_WAIT);
                assertThat(stockDb.effects()).containsExactly("reserved atlas", "sold atlas");
                assertThat(billing.tcc().outcome("order-1")).isEmpty();
            }
        }
    }

    private static CoordkitSetup warehouse(Bookshop database) {
        return Coordkit.on(database.pool)
                .serve(STOCK, Bookshop.stock())
                .set("coordkit.participants.reservation-ttl", "200ms");
    }
}
