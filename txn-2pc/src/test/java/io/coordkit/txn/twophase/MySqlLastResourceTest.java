package io.coordkit.txn.twophase;

import static io.coordkit.testkit.internal.RawType.raw;
import static io.coordkit.txn.twophase.TestShop.run;
import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.MySqlServer;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.TcpProxy;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a branch on MySQL commits with the decision, and what happens if that fails. */
class MySqlLastResourceTest extends MySqlLastResourceFixture {
    private static final Duration LEASE = Duration.ofSeconds(3);

    private final MySqlServer server = Servers.shared().mySql();

    MySqlLastResourceTest() {
        super(Servers.shared().mySql()::createDatabase, Servers.shared().mySql()::createDatabase);
        DecisionWatch.onMySql(shop.url());
    }

    private void assertCommitted(Outcome<String> outcome, boolean isLastResource) {
        assertThat(outcome).isInstanceOf(Outcome.Committed.class);
        assertWritten(outcome.gid(), true);
        assertThat(shop.query("SELECT by_branch FROM watched WHERE gid = '" + outcome.gid() + "'"))
                .as("whether a branch has inserted the decision")
                .containsExactly(isLastResource ? "1" : "0");
    }

    private String through(TcpProxy proxy, TestShop database) {
        return database.url().replace(server.address(), proxy.address());
    }

    private List<String> prepared() {
        return Jdbi.create(shop.url())
                .withHandle(db -> db.select("XA RECOVER").map((row, context) -> row.getString("data")).stream()
                        .filter(xid -> xid.startsWith(shop.name()))
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "&useServerPrepStmts=true&cachePrepStmts=true",
                "&useCursorFetch=true&defaultFetchSize=1",
                "&defaultFetchSize=-2147483648",
                "&pinGlobalTxToPhysicalConnection=true&allowMultiQueries=true",
                "&rewriteBatchedStatements=true&useLocalSessionState=true&useAffectedRows=true",
                "&characterEncoding=latin1&sessionVariables=sql_mode='ANSI,NO_BACKSLASH_ESCAPES'"
            })
    void withAnyOptionsOfTheDriver_theBranchDecides_andARetryHasNoEffect(String options) throws Exception {
        TwoPhase coordinator = open(builder(shop.url() + options));

        assertCommitted(run(coordinator, "a", both("a")), true);
        assertCommitted(run(coordinator, "a", both("again")), true);
        assertCommitted(run(coordinator, "b", both("b")), true);

        assertWritten("again", false);
    }

    @Test
    void aBranchInAnotherDatabaseOfTheServer_neverDecides() throws Exception {
        TwoPhase coordinator = open(builder());

        run(coordinator, "a", tx -> tx.connection("other").isValid(0)).orElseThrow();

        assertThat(shop.query("SELECT by_branch FROM watched WHERE gid = 'a'")).containsExactly("0");
    }

    @Test
    void withEitherSettingOff_prepares() throws Exception {
        assertCommitted(run(open(builder().lastResourceOnMySql(false).lastResource(true)), "a", both("a")), false);
        assertCommitted(run(open(builder().lastResource(false)), "b", both("b")), false);
    }

    @Test
    void moreTimeLeftThanTheLease_prepares() throws Exception {
        assertCommitted(run(open(builder().lease(TestShop.MAX_WAIT.dividedBy(2))), "a", both("a")), false);
    }

    @Test
    void anAccountThatMayNotWriteToTheLog_prepares() throws Exception {
        String clerk = "'" + shop.name().substring(0, 30) + "'";
        open(builder()).close(); // creates the tables
        shop.execute(
                "CREATE USER " + clerk + " IDENTIFIED BY 'secret'",
                "GRANT XA_RECOVER_ADMIN ON *.* TO " + clerk,
                "GRANT SELECT ON " + shop.name() + ".* TO " + clerk,
                "GRANT ALL ON item TO " + clerk,
                "GRANT ALL ON coordkit_xa_resource TO " + clerk);
        String url = shop.url()
                .replaceFirst("user=root&password=[^&]*", "user=" + clerk.replace("'", "") + "&password=secret");
        TwoPhase coordinator = open(builder(shop.url(), url, other.url()));

        assertCommitted(run(coordinator, "a", both("a")), false);
        assertCommitted(run(coordinator, "b", both("b")), false);
    }

    @Test
    void aCopyOfTheLogOnAnotherServer_getsNoDecision() throws Exception {
        try (MySqlServer second = MySqlServer.start()) {
            String copy = second.createDatabase(shop.name());
            Jdbi.create(copy).useHandle(db -> db.execute("CREATE TABLE item (id VARCHAR(64) PRIMARY KEY)"));
            SqlTxnLog.using((DataSource) XaSources.of(copy)).close();
            try (TwoPhase coordinator = builder(shop.url(), copy, other.url()).open()) {
                run(coordinator, "a", both("a")).orElseThrow();
            }

            assertThat(shop.query("SELECT by_branch FROM watched WHERE gid = 'a'"))
                    .containsExactly("0");
        }
    }

    @Test
    void whileAnotherServerPrepares_theTransactionHoldsNoConnectionOfTheLog() throws Exception {
        try (MySqlServer second = MySqlServer.start();
                TestShop far = new TestShop(second::createDatabase);
                Handle dump = Jdbi.open(shop.url())) {
            dump.execute("SET lock_wait_timeout = 5");
            XADataSource needsLog = HookedCommits.beforePrepares(far.source(), () -> {
                dump.execute("LOCK TABLES coordkit_txn_log READ"); // the deciding connection would have locked it
                dump.execute("UNLOCK TABLES");
            });
            try (TwoPhase coordinator = TwoPhaseCoordinator.builder()
                    .log(SqlTxnLog.using((DataSource) shop.source()))
                    .lastResource(false)
                    .database(XaDatabase.of("shop", shop.source()))
                    .database(XaDatabase.of("other", needsLog))
                    .open()) {
                run(coordinator, "a", both("a")).orElseThrow();
                coordinator
                        .begin("b")
                        .timeout(TestShop.MAX_WAIT)
                        .run(both("b"), (_, _) -> {})
                        .orElseThrow();
            }

            assertThat(far.items()).containsExactly("a", "b");
        }
    }

    @Test
    void afterACommitAnAbortAndARetry_theConnectionIsReused_andWaitsLongEnoughForItsNextBody() throws Exception {
        TwoPhase coordinator = open(builder()
                .participant(
                        "unwilling",
                        call -> completedStage(
                                call.operation() == Operation.TRY
                                        ? new BranchReply.Refused(BranchReply.Code.BUSINESS, "not today")
                                        : new BranchReply.Done())));
        String note = "INSERT INTO session SELECT CONNECTION_ID(), @@wait_timeout";
        shop.execute("CREATE TABLE session (id INT, seconds INT)");
        for (String gid : List.of("short-1", "short-2", "short-3")) {
            coordinator
                    .begin(gid)
                    .timeout(TestShop.MAX_WAIT.dividedBy(2))
                    .run(both(gid))
                    .orElseThrow();
        }

        assertCommitted(run(coordinator, "a", both("a", note)), true);
        assertCommitted(run(coordinator, "b", both("b", note)), true);
        assertThat(run(coordinator, "c", tx -> both("c").run(tx) + tx.enlist(raw("unwilling"), new byte[0])))
                .isInstanceOf(Outcome.Aborted.class);
        assertCommitted(run(coordinator, "b", both("again")), true);
        assertCommitted(run(coordinator, "d", both("d", note)), true);

        assertWritten("c", false);
        assertThat(shop.query("SELECT DISTINCT id FROM session")).hasSize(1);
        assertThat(shop.query("SELECT id FROM session WHERE seconds < " + TestShop.MAX_WAIT.toSeconds()))
                .isEmpty();
    }

    @Test
    void aConnectionThatIsSeldomUsed_getsItsIdleTimeoutBack() throws Exception {
        TwoPhase coordinator = open(builder());
        shop.execute("CREATE TABLE session (seconds INT)");

        assertCommitted(run(coordinator, "a", both("a")), true);
        assertCommitted(run(coordinator, "b", both("b", "INSERT INTO session SELECT @@wait_timeout")), true);

        assertThat(shop.query("SELECT seconds FROM session")).containsExactly("60");
    }

    @Test
    void afterAnAbortInTheLog_theBranchCommitsNothing() throws Exception {
        TwoPhase coordinator = open(builder());
        coordinator.resolve("a");

        assertThat(run(coordinator, "a", both("a"))).isInstanceOf(Outcome.Aborted.class);

        assertWritten("a", false);
    }

    /** Only the clock of the branch's session is ahead. So the log itself still accepts the commit. */
    @Test
    void afterTheDeadline_theBranchInsertsNoDecision() throws Exception {
        long later = Instant.now().plus(Duration.ofHours(1)).getEpochSecond();

        TwoPhase coordinator = open(builder(shop.url() + "&sessionVariables=timestamp=" + later));

        assertCommitted(run(coordinator, "a", both("a")), false);
    }

    @Test
    void aLockedLog_endsInRollbacks() throws Exception {
        TwoPhase coordinator = open(builder().logTimeout(Duration.ofSeconds(2)));
        try (Handle dump = Jdbi.open(shop.url())) {
            Outcome<String> outcome = coordinator
                    .begin(shop.name())
                    .timeout(Duration.ofSeconds(6))
                    .run(tx -> {
                        dump.execute("LOCK TABLES coordkit_txn_log READ");
                        return both("a").run(tx);
                    });

            assertThat(outcome).isInstanceOf(Outcome.Unknown.class);
            Patiently.await(
                    "the branches are rolled back",
                    Duration.ofMinutes(1),
                    () -> prepared().isEmpty());
            assertWritten("a", false);
        }
    }

    @Test
    void aCoordinatorThatFreezesInARetry_blocksRowsOnlyForItsTimeout() throws Exception {
        TcpProxy network = TcpProxy.to(server.port());
        CompletableFuture<Long> frozen = new CompletableFuture<>();
        TwoPhase coordinator = open(builder(through(network, shop)).participant("remote", call -> {
            if (call.operation() == Operation.TRY) {
                network.delayReplies(
                        Duration.ofSeconds(1)); // the insert fails, and the network is cut before its answer
                frozen.complete(System.nanoTime());
            }
            return completedStage(new BranchReply.Done());
        }));
        closeLater(network);
        assertCommitted(run(coordinator, "a", both("a")), true);
        shop.execute(
                "CREATE TABLE attempt (gid TEXT) ENGINE=MyISAM", // a failed insert leaves its row here
                "CREATE TRIGGER attempt BEFORE INSERT ON coordkit_txn_log FOR EACH ROW INSERT INTO attempt VALUES (NEW.gid)");

        Future<Outcome<String>> _ = LastResourceFixture.inBackground(() -> coordinator
                .begin("a")
                .timeout(LEASE)
                .run(tx -> both("again").run(tx) + tx.enlist(raw("remote"), new byte[0])));
        long since = frozen.get();
        Patiently.await(
                "the insert has run",
                TestShop.MAX_WAIT,
                () -> !shop.query("SELECT gid FROM attempt").isEmpty());
        network.cut();

        assertThat(shop.query("SELECT id FROM item WHERE id = 'again' FOR UPDATE"))
                .isEmpty();
        assertThat(Duration.ofNanos(System.nanoTime() - since)).isLessThan(LEASE.multipliedBy(5));
    }

    /** The network keeps the connections open, as if the process were stopped. Their idle timeout is a minute. */
    @Test
    void aFrozenCoordinator_blocksBothDatabasesOnlyForItsLease() throws Exception {
        TcpProxy network = TcpProxy.to(server.port());
        CompletableFuture<Long> frozen = new CompletableFuture<>();
        TwoPhase coordinator = open(builder(through(network, shop), through(network, shop), through(network, other))
                .lease(LEASE)
                .participant("remote", call -> {
                    if (call.operation() == Operation.TRY) {
                        Patiently.await(
                                "the other branch is prepared",
                                TestShop.MAX_WAIT,
                                () -> !prepared().isEmpty());
                        network.cut();
                        frozen.complete(System.nanoTime());
                    }
                    return completedStage(new BranchReply.Done());
                }));
        closeLater(network);
        assertCommitted(coordinator.begin("connect").timeout(LEASE).run(both("connect")), true);
        open(builder().scanEvery(Duration.ofMillis(200)));

        Future<Outcome<String>> _ = LastResourceFixture.inBackground(() -> coordinator
                .begin(shop.name())
                .timeout(LEASE)
                .run(tx -> both("a").run(tx) + tx.enlist(raw("remote"), new byte[0])));
        long since = frozen.get();

        assertWritten("a", false);
        Duration blocked = Duration.ofNanos(System.nanoTime() - since);
        System.out.printf("A frozen coordinator with a lease of %s blocked rows for %s%n", LEASE, blocked);
        assertThat(blocked).isLessThan(LEASE.multipliedBy(5));
    }
}
