package io.coordkit.compatibility;

import static io.coordkit.compatibility.Bookshop.PATIENCE;
import static io.coordkit.compatibility.Bookshop.STOCK;
import static io.coordkit.compatibility.UnnamedShop.CARDS;
import static io.coordkit.testkit.Patiently.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.ServiceAccess;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.tcc.OutsideCall;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A service gets its name while work that it began without one is unfinished. */
@Tag("slow")
class LaterNameTest {
    @Test
    @Tag("compatibility")
    void workOfAReleasedProcess_isFinishedUnderTheNewName(@TempDir Path folder) throws InterruptedException {
        Path output = folder.resolve("output");
        List<OutsideCall> calls = new CopyOnWriteArrayList<>();
        try (Bookshop database = new Bookshop(Database.POSTGRESQL);
                ChildJvm old = ChildJvm.startOn(
                        Released.classPath(Released.FOURTH), UnnamedShop.class, output, database.pool.getJdbcUrl())) {
            assertThat(old.waitFor(PATIENCE.multipliedBy(2)))
                    .as(() -> contentOf(output.toFile()))
                    .hasValue(0);

            try (Coordkit shop = UnnamedShop.setup(database.pool)
                    .name("shop")
                    .participant(STOCK, Bookshop.stock())
                    .participant(CARDS, UnnamedShop.cards(calls::add))
                    .open()) {
                shop.awaitIdle(PATIENCE);
                await("the end of the prepared branches", PATIENCE, () -> UnnamedShop.prepared(database.pool) == 0);
                assertThat(shop.twoPhase()
                                .outcome("alone")
                                .orElseThrow()
                                .state()
                                .isCommit())
                        .isTrue();
                boolean isCommitted = shop.twoPhase()
                        .outcome("prepared")
                        .orElseThrow()
                        .state()
                        .isCommit();
                assertThat(database.effects()).filteredOn("half"::equals).hasSize(isCommitted ? 2 : 0);
            }

            assertThat(database.effects()).containsOnlyOnce("sold atlas", "returned novel", "alone");
            assertThat(calls.get(0).toString()).startsWith("CANCEL");
            assertThat(output)
                    .content()
                    .contains("TRY gid=undecided branch=2 key=" + calls.get(0).tryKey());
        }
    }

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
                            .open()) {
                unnamed.tcc()
                        .begin("order-1")
                        .timeout(PATIENCE)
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
                warehouse.awaitIdle(PATIENCE);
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
