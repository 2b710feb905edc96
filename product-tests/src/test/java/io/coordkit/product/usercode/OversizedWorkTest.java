package io.coordkit.product.usercode;

import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static io.coordkit.product.fixtures.Bookshop.PACKER;
import static io.coordkit.product.fixtures.Bookshop.STOCK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.ServiceAccess;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.product.fixtures.LoggedLines;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantSteps;
import io.coordkit.txn.Payload;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.saga.GuardedSagaParticipant;
import io.coordkit.txn.tcc.TccSteps;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Work that is too large says what was too large. */
class OversizedWorkTest {
    private static final String LARGE = "x".repeat(Payload.MAX_BYTES + 1);
    private static final String SIZE = "has 1048577 bytes, but the limit is 1048576";

    private final Bookshop shop = new Bookshop(Database.H2);

    @AfterEach
    void closeDatabase() {
        shop.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"local", "http", "grpc"})
    void requestsAndResults_nameTheirSizeAndTheLimit(String way) throws Exception {
        TccSteps<String, String> stock = TccSteps.of((step, in) -> LARGE, (step, in, out) -> {}, (step, in, out) -> {});
        ParticipantSteps<String, String> packer =
                GuardedSagaParticipant.steps((step, in) -> LARGE, (step, in, out) -> {});
        CoordkitSetup setup = Coordkit.on(shop.pool).name("shop");
        if (way.equals("local")) {
            assertSizesAreNamed(setup.participant(STOCK, stock).participant(PACKER, packer));
            return;
        }
        ServiceAccess access = way.equals("http") ? HttpAccess.open() : Access.open();
        try (Coordkit warehouse = Coordkit.on(shop.pool)
                .serve(STOCK, stock)
                .serve(PACKER, packer)
                .asksNobody()
                .listen(new InetSocketAddress("localhost", 0), access)
                .open()) {
            String url = way + "://localhost:" + warehouse.port();
            assertSizesAreNamed(setup.participant(STOCK, url, access)
                    .participant(PACKER, url, access)
                    .set("coordkit.require-server", "false"));
        }
    }

    private static void assertSizesAreNamed(CoordkitSetup setup) throws InterruptedException {
        Saga<String> saga = Saga.named("pack", 1, Codec.text())
                .step(SagaStep.<String, String, String>remote(
                        "pack", PACKER, (step, in) -> in.equals("request") ? LARGE : in));
        try (Coordkit kit = setup.saga(saga)
                .set("coordkit.sagas.max-attempts", "1")
                .set("coordkit.sagas.call-timeout", "1m")
                .open()) {
            assertThat(kit.tcc()
                            .begin("result")
                            .timeout(MAX_WAIT)
                            .run(tx -> tx.call(STOCK, "atlas"))
                            .toString())
                    .contains("participant 'stock' refused: the result " + SIZE);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> kit.tcc().begin("request").run(tx -> tx.call(STOCK, LARGE)))
                    .withMessageContaining("request for participant 'stock' " + SIZE);
            assertThat(errorOf(kit, saga, "result")).contains("the result " + SIZE);
            assertThat(errorOf(kit, saga, "request")).contains("request for participant 'packer' " + SIZE);
        }
    }

    private static String errorOf(Coordkit kit, Saga<String> saga, String id) throws InterruptedException {
        kit.sagas().start(saga, id, id).await(MAX_WAIT);
        return kit.sagas().admin().show(id).orElseThrow().lastError();
    }

    @Test
    void tooManyBranchesForTheTimeout_warnOnce_andAreNamedInTheReason() throws Exception {
        CompletableFuture<String> mayEnd = new CompletableFuture<>();
        TccSteps<String, String> hanging =
                TccSteps.of((step, in) -> mayEnd.join(), (step, in, out) -> {}, (step, in, out) -> {});
        try (LoggedLines log = new LoggedLines();
                Coordkit kit =
                        Coordkit.on(shop.pool).participant(STOCK, hanging).open()) {
            try {
                for (String gid : new String[] {"first", "second"}) {
                    Outcome<String> outcome = kit.tcc()
                            .begin(gid)
                            .timeout(Duration.ofSeconds(10))
                            .run(tx -> {
                                for (int i = 0; i < 1_001; i++) {
                                    tx.enlist(STOCK, "atlas");
                                }
                                return "sold";
                            });

                    assertThat(outcome.toString()).contains("has 1001 branches, and only 0 have voted in time");
                }
            } finally {
                mayEnd.complete("reserved");
            }
            assertThat(log.with("It aborts as busy unless"))
                    .singleElement()
                    .asString()
                    .contains("first has 1001");
        }
    }
}
