package io.coordkit.product.usercode;

import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static io.coordkit.product.fixtures.Bookshop.STOCK;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.ServiceAccess;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.tcc.TccSteps;
import io.coordkit.txn.twophase.TwoPhaseCoordinator;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaParticipant;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jdbi.v3.core.Handle;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A try has a typo in its SQL. The abort's reason names the exception's class and SQL state, but not its message. */
@Tag("extended")
class AbortReasonTest {
    private static final String SECRET = "the-secret-of-this-test";
    private static final String FAILED = "participant 'stock' failed and did not recover by the deadline";
    private static final TccSteps<String, String> MISTYPED = TccSteps.of(
            (step, book) -> mistyped(step.handle()), (step, book, result) -> {}, (step, book, result) -> {});

    @AutoClose
    private final Bookshop shop = new Bookshop(Database.POSTGRESQL);

    @FunctionalInterface
    private interface Order {
        Outcome<?> run(String gid, Duration timeout) throws InterruptedException;
    }

    private static String mistyped(Handle database) {
        return "rows: " + database.execute("DELETE FROM efect");
    }

    /** On a slow machine, the first try may not have failed by the deadline. */
    private static void assertNamesTheCause(Order order) throws InterruptedException {
        String reason = "";
        for (Duration timeout = Duration.ofMillis(500);
                !reason.startsWith(FAILED) && timeout.compareTo(MAX_WAIT) < 0;
                timeout = timeout.multipliedBy(2)) {
            reason = ((Outcome.Aborted<?>) order.run("order-" + timeout.toMillis(), timeout)).reason();
        }
        assertThat(reason).isEqualTo(FAILED + " (PSQLException, SQL state 42P01)");
    }

    private static void assertNamesTheCauseInTcc(CoordkitSetup setup) throws InterruptedException {
        try (Coordkit kit = setup.open()) {
            assertNamesTheCause(
                    (gid, timeout) -> kit.tcc().begin(gid).timeout(timeout).run(tx -> tx.call(STOCK, "atlas")));
        }
    }

    @Test
    void localTry() throws Exception {
        assertNamesTheCauseInTcc(Coordkit.on(shop.pool).participant(STOCK, MISTYPED));
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "grpc"})
    void remoteTry(String scheme) throws Exception {
        ServiceAccess access = scheme.equals("http") ? HttpAccess.secret(SECRET) : Access.secret(SECRET);
        try (Coordkit warehouse = Coordkit.on(shop.pool)
                .serve(STOCK, MISTYPED)
                .asksNobody()
                .listen(new InetSocketAddress("localhost", 0), access)
                .open()) {
            assertNamesTheCauseInTcc(Coordkit.on(shop.pool)
                    .participant(STOCK, scheme + "://localhost:" + warehouse.port(), access)
                    .set("coordkit.require-server", "false"));
        }
    }

    @Test
    void workOfAnXaParticipant() throws Exception {
        ParticipantType<String, Void> type = ParticipantType.of("stock", Codec.text());
        try (XaParticipant<String> stock = XaParticipant.on(
                                XaDatabase.of("stock", Database.xa(shop.pool.getJdbcUrl())),
                                type,
                                (step, book) -> mistyped(step.handle()))
                        .asks("shop", inquiry -> CompletableFuture.completedStage(new InquiryReply.Undecided()))
                        .open();
                TwoPhase coordinator = TwoPhaseCoordinator.builder()
                        .home("shop")
                        .log(SqlTxnLog.using(shop.pool))
                        .participant("stock", stock)
                        .open()) {
            assertNamesTheCause(
                    (gid, timeout) -> coordinator.begin(gid).timeout(timeout).run(tx -> {
                        tx.enlist(type, "atlas");
                        return gid;
                    }));
        }
    }
}
