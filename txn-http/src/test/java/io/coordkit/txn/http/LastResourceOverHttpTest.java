package io.coordkit.txn.http;

import static io.coordkit.testkit.internal.RawType.raw;
import static io.coordkit.txn.http.Calls.ACCESS;
import static io.coordkit.txn.http.Calls.MAX_WAIT;
import static io.coordkit.txn.http.Calls.participant;
import static io.coordkit.txn.http.Calls.serve;
import static io.coordkit.txn.http.Calls.url;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.UrlDataSource;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.twophase.TwoPhaseCoordinator;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaParticipant;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.xa.PGXADataSource;

/** An XA participant and a TCC participant follow the decision that a branch in the log's database has committed. */
@Tag("extended")
class LastResourceOverHttpTest {
    /** The coordinator's calls of the second phase do not arrive for this gid, so the participants must ask. */
    private static final String UNTOLD = "untold";

    private static String database(String name) {
        String url = Servers.shared().postgreSql().createDatabase(name);
        Jdbi.create(url)
                .useHandle(
                        db -> db.execute("CREATE TABLE item (gid TEXT, UNIQUE (gid) DEFERRABLE INITIALLY DEFERRED)"));
        return url;
    }

    private static XaDatabase xa(String name, String url) {
        PGXADataSource source = new PGXADataSource();
        source.setUrl(url);
        return XaDatabase.of(name, source);
    }

    private static List<String> query(String url, String sql) {
        return Jdbi.create(url)
                .withHandle(db -> db.select(sql).mapTo(String.class).list());
    }

    private static BranchEndpoint unlessUntold(BranchEndpoint client) {
        return call -> call.gid().equals(UNTOLD) && call.operation() != Operation.TRY
                ? new CompletableFuture<>()
                : client.call(call);
    }

    @Test
    void participantsFollowTheLastBranch_whetherTheyAreToldOrAsk() throws Exception {
        String home = database("last_resource_home");
        String remote = database("last_resource_remote");
        try (OrdersLog orders = new OrdersLog();
                Shop shop = new Shop(new Effects(), orders.client, call -> {});
                XaParticipant<byte[]> depot = XaParticipant.<byte[]>on(
                                xa("depot", remote),
                                (db, call, request) -> db.execute("INSERT INTO item VALUES (?)", call.gid()),
                                bytes -> bytes)
                        .asks("orders", orders.client)
                        .askEvery(Duration.ofMillis(100))
                        .open();
                TxnServer xaServer = serve(TxnHandler.participants(Map.of("depot", depot), ACCESS));
                TxnServer tccServer = serve(shop.handler());
                BranchEndpoint xaClient = participant(url(xaServer.port()));
                BranchEndpoint tccClient = participant(url(tccServer.port()));
                TwoPhase coordinator = TwoPhaseCoordinator.builder()
                        .log(SqlTxnLog.using(new UrlDataSource(home)))
                        .home("orders")
                        .lease(MAX_WAIT.multipliedBy(5))
                        .callTimeout(MAX_WAIT)
                        .database(xa("home", home))
                        .participant("depot", unlessUntold(xaClient))
                        .participant("payment", unlessUntold(tccClient))
                        .open()) {
            orders.answerFrom(coordinator);
            // Inside the branch, the insert into the log sees the branch's own row.
            Jdbi.create(home).useHandle(db -> {
                db.execute("CREATE FUNCTION has_item(TEXT) RETURNS BOOLEAN LANGUAGE sql"
                        + " AS 'SELECT EXISTS (SELECT 1 FROM item WHERE gid = $1)'");
                db.execute("ALTER TABLE coordkit_txn_log ADD CHECK (state <> 1 OR has_item(gid)) NOT VALID");
            });

            assertThat(order(coordinator, "told", 1)).isInstanceOf(Outcome.Committed.class);
            assertThat(order(coordinator, UNTOLD, 1)).isInstanceOf(Outcome.Committed.class);
            assertThat(order(coordinator, Shop.UNPAID, 1)).isInstanceOf(Outcome.Aborted.class);
            assertThat(order(coordinator, "duplicate", 2))
                    .as("the last vote is a no")
                    .isInstanceOf(Outcome.Aborted.class);

            Map.of("told", Operation.CONFIRM, UNTOLD, Operation.CONFIRM, "duplicate", Operation.CANCEL)
                    .forEach((gid, end) -> {
                        Patiently.await(
                                gid + " has ended",
                                MAX_WAIT,
                                () -> shop.effects.of(gid).size() > 1);
                        assertThat(shop.effects.of(gid))
                                .extracting(Effects.Effect::operation)
                                .containsExactlyInAnyOrder(Operation.TRY, end);
                    });
            Patiently.await(
                    "nothing is prepared",
                    MAX_WAIT,
                    () -> query(remote, "SELECT gid FROM pg_prepared_xacts WHERE database = current_database()")
                            .isEmpty());
            for (String url : List.of(home, remote)) {
                assertThat(query(url, "SELECT gid FROM item")).containsExactlyInAnyOrder("told", UNTOLD);
            }
        }
    }

    private static Outcome<String> order(TwoPhase coordinator, String gid, int rows) throws InterruptedException {
        return coordinator
                .begin(gid)
                .timeout(MAX_WAIT)
                .awaitPhase2(Duration.ZERO)
                .run(tx -> {
                    try (Statement statement = tx.connection("home").createStatement()) {
                        statement.execute(
                                "INSERT INTO item SELECT '" + gid + "' FROM generate_series(1, " + rows + ")");
                    }
                    tx.enlist(raw("depot"), new byte[0]);
                    return tx.enlist(raw("payment"), "card".getBytes(UTF_8));
                });
    }
}
