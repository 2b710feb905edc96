package io.coordkit.product.usercode;

import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static io.coordkit.product.fixtures.Bookshop.PACKER;
import static io.coordkit.product.fixtures.Bookshop.STOCK;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.ServiceAccess;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.BranchDetails;
import io.coordkit.txn.Codec;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.TxnDetails;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.internal.BranchAdmins;
import io.coordkit.txn.saga.GuardedSagaParticipant;
import io.coordkit.txn.tcc.TccSteps;
import java.net.InetSocketAddress;
import java.util.List;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The application's code violates a constraint. Each component reports the database's sentence, and not the user's
 * data.
 */
@Tag("extended")
class CauseFirstTest {
    private static final String CAUSE = "ERROR: new row for relation \"effect\" violates check constraint \"never\"";
    private static final HttpAccess ACCESS = HttpAccess.secret("the-secret-of-this-test");
    private static final TccSteps<String, String> FAILING_ENDS = TccSteps.of(
            (step, buyer) -> {
                if (buyer.equals("none")) {
                    throw new RefusedException("sold out");
                }
                return buyer;
            },
            (step, buyer, result) -> violate(step.handle()),
            (step, buyer, result) -> violate(step.handle()));

    private Bookshop shop;

    @BeforeEach
    void createDatabase() {
        shop = new Bookshop(Database.POSTGRESQL);
        Jdbi.create(shop.pool).useHandle(db -> db.execute("ALTER TABLE effect ADD CONSTRAINT never CHECK (false)"));
    }

    @AfterEach
    void closeDatabase() {
        shop.close();
    }

    private static String violate(Handle database) {
        return "rows: " + database.execute("INSERT INTO effect VALUES (?)", "Ayse");
    }

    private void violate() {
        Jdbi.create(shop.pool).useHandle(CauseFirstTest::violate);
    }

    private CoordkitSetup setup() {
        return Coordkit.on(shop.pool)
                .name("shop")
                .set("coordkit.tcc.max-attempts", "2")
                .set("coordkit.sagas.max-attempts", "1");
    }

    private static TxnDetails givenUp(Coordkit kit, boolean commit) throws InterruptedException {
        String gid = "order-" + commit;
        kit.tcc().begin(gid).timeout(MAX_WAIT).run(tx -> {
            String reserved = tx.call(STOCK, "Ayse");
            return commit ? reserved : tx.call(STOCK, "none");
        });
        Patiently.await(
                "the coordinator gives up",
                MAX_WAIT,
                () -> kit.tcc().admin().show(gid).orElseThrow().status().needsAttention());
        return kit.tcc().admin().show(gid).orElseThrow();
    }

    private static String errorOfMail(Coordkit kit) throws Exception {
        String mail = kit.outbox().inTransaction(connection -> kit.outbox().send("mail", null, new byte[0]));
        Patiently.await(
                "the delivery fails",
                MAX_WAIT,
                () -> kit.outbox().admin().show(mail).orElseThrow().failures() > 0);
        return kit.outbox().admin().show(mail).orElseThrow().lastError();
    }

    @Test
    void localConfirmAndCancel() throws Exception {
        try (Coordkit kit = setup().participant(STOCK, FAILING_ENDS).open()) {
            for (boolean commit : List.of(true, false)) {
                TxnDetails stuck = givenUp(kit, commit);
                assertThat(stuck.branches().get(0).lastResult()).isEqualTo(CAUSE);
                assertThat(stuck.status().note()).startsWith("branch 1 (stock): 2 attempts, last error: " + CAUSE);
            }
            assertThat(BranchAdmins.of(List.of(kit.tcc().admin())).get(0).list("", 9))
                    .extracting(BranchDetails::lastError)
                    .containsSequence(CAUSE, CAUSE);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "grpc"})
    void remoteFailure_namesItsClassAndSqlState_butNotItsMessage(String scheme) throws Exception {
        ServiceAccess access = scheme.equals("http") ? ACCESS : Access.secret("the-secret-of-this-test");
        Saga<String> saga = Saga.named("remote", 1, Codec.text())
                .step(SagaStep.<String, String, String>remote("pack", PACKER, (step, book) -> book));
        try (Coordkit warehouse = Coordkit.on(shop.pool)
                .serve(STOCK, FAILING_ENDS)
                .serve(PACKER, Bookshop.packer())
                .serve("mail", message -> violate())
                .asksNobody()
                .listen(new InetSocketAddress("localhost", 0), access)
                .open()) {
            String url = scheme + "://localhost:" + warehouse.port();
            try (Coordkit kit = setup().set("coordkit.tcc.call-timeout", "1m")
                    .set("coordkit.sagas.call-timeout", "1m")
                    .participant(STOCK, url, access)
                    .participant(PACKER, url, access)
                    .set("coordkit.require-server", "false")
                    .destination("mail", url, access)
                    .saga(saga)
                    .open()) {
                kit.sagas().start(saga, "remote", "Ayse").await(MAX_WAIT);

                assertThat(List.of(
                                givenUp(kit, true).status().note(),
                                kit.sagas().admin().show("remote").orElseThrow().lastError(),
                                errorOfMail(kit)))
                        .allSatisfy(error -> assertThat(error)
                                .contains(
                                        "failed with PSQLException, SQL state 23514; its service has logged the cause")
                                .doesNotContain("no answer", "constraint", "Ayse"));
            }
        }
    }

    @Test
    void stepsOfSagas_andMessages() throws Exception {
        Saga<String> local = Saga.named("local", 1, Codec.text()).then(SagaStep.local("pack", (step, in) -> violate()));
        Saga<String> guarded = Saga.named("guarded", 1, Codec.text())
                .step(SagaStep.<String, String, String>remote("pack", PACKER, (step, book) -> book));
        try (Coordkit kit = setup().saga(local)
                .saga(guarded)
                .participant(
                        PACKER,
                        GuardedSagaParticipant.<String, String>steps(
                                (step, book) -> Bookshop.note(step.connection(), book), (step, book, packed) -> {}))
                .destination("mail", message -> violate())
                .open()) {
            for (Saga<String> saga : List.of(local, guarded)) {
                kit.sagas().start(saga, saga.name(), "Ayse").await(MAX_WAIT);
            }

            assertThat(List.of(
                            kit.sagas().admin().show("local").orElseThrow().lastError(),
                            kit.sagas().admin().show("guarded").orElseThrow().lastError(),
                            errorOfMail(kit)))
                    .containsOnly(CAUSE);
        }
    }
}
