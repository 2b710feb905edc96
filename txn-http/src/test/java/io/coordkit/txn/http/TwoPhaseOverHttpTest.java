package io.coordkit.txn.http;

import static io.coordkit.testkit.internal.RawType.raw;
import static io.coordkit.txn.http.Calls.ACCESS;
import static io.coordkit.txn.http.Calls.DONE;
import static io.coordkit.txn.http.Calls.MAX_WAIT;
import static io.coordkit.txn.http.Calls.ORIGIN;
import static io.coordkit.txn.http.Calls.get;
import static io.coordkit.txn.http.Calls.participant;
import static io.coordkit.txn.http.Calls.payload;
import static io.coordkit.txn.http.Calls.serve;
import static io.coordkit.txn.http.Calls.url;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Patiently;
import io.coordkit.txn.AbortCause;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.twophase.TwoPhaseCoordinator;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaParticipant;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.h2.jdbcx.JdbcDataSource;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("extended")
class TwoPhaseOverHttpTest {
    private static JdbcDataSource database() {
        JdbcDataSource source = new JdbcDataSource();
        source.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        return source;
    }

    private static void sell(Handle handle, BranchCall call, String item) {
        handle.execute("INSERT INTO sold VALUES (?)", item);
        if (item.equals("none")) {
            throw new RefusedException("out-of-stock", "sold out");
        }
    }

    @Test
    void branchesCommitOrRollBack_andAForgottenOneAsks() throws Exception {
        JdbcDataSource remote = database();
        Jdbi.create(remote).useHandle(handle -> handle.execute("CREATE TABLE sold (item VARCHAR(20) PRIMARY KEY)"));
        try (OrdersLog orders = new OrdersLog();
                XaParticipant<String> stock = XaParticipant.on(
                                XaDatabase.of("stock", remote),
                                TwoPhaseOverHttpTest::sell,
                                bytes -> new String(bytes, UTF_8))
                        .asks("orders", orders.client)
                        .askEvery(Duration.ofMillis(100))
                        .open();
                TxnServer server = serve(TxnHandler.participants(Map.of("stock", stock), ACCESS));
                BranchEndpoint client = participant(url(server.port()));
                TwoPhase coordinator = TwoPhaseCoordinator.builder()
                        .log(SqlTxnLog.using(database()))
                        .home("orders")
                        .lease(MAX_WAIT.multipliedBy(5))
                        .logTimeout(MAX_WAIT)
                        .callTimeout(MAX_WAIT)
                        .participant("stock", client)
                        .open()) {
            orders.answerFrom(coordinator);
            TxnOrigin dead = new TxnOrigin("orders", "dead/1", 1, ORIGIN.deadline());
            assertThat(get(client.call(
                            new BranchCall("left", "1", "stock", Operation.TRY, 1, dead, payload("pear"), ""))))
                    .isEqualTo(DONE);
            Patiently.await(
                    "it has asked", MAX_WAIT, () -> coordinator.outcome("left").isPresent());

            assertThat(order(coordinator, "pear")).as("the same row is free").isInstanceOf(Outcome.Committed.class);
            assertThat(order(coordinator, "none")).isInstanceOf(Outcome.Aborted.class);
            assertThat(coordinator.abortCause("none"))
                    .hasValue(new AbortCause(AbortCode.REFUSED, "stock", "out-of-stock"));
            List<String> sold = Jdbi.create(remote)
                    .withHandle(handle -> handle.select("SELECT item FROM sold")
                            .mapTo(String.class)
                            .list());
            assertThat(sold).containsExactly("pear");
        }
    }

    private static Outcome<String> order(TwoPhase coordinator, String item) throws InterruptedException {
        return coordinator
                .begin(item)
                .timeout(MAX_WAIT)
                .awaitPhase2(MAX_WAIT)
                .run(tx -> tx.enlist(raw("stock"), item.getBytes(UTF_8)));
    }
}
