package io.coordkit.txn.twophase.outage;

import static io.coordkit.txn.twophase.TestShop.MAX_WAIT;
import static io.coordkit.txn.twophase.TestShop.insert;
import static io.coordkit.txn.twophase.TestShop.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.internal.framework.Branches;
import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.internal.framework.TransactionConnections;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.SqlEndpoint;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.core.internal.sql.CallerWork;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TransactionalLog;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.twophase.TestShop;
import io.coordkit.txn.twophase.TwoPhaseFixture;
import io.coordkit.txn.twophase.WatchedSource;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaSources;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** A commit waits for a semi-synchronous replica that does not answer. No answer may depend on that wait. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class StalledReplicaCases {
    private static final String SHORT_TIMEOUT = "&socketTimeout=2000";
    private static final int SCANS = 10;

    private final SqlEndpoint endpoint;

    @SuppressWarnings("NullAway.Init")
    private TestShop shop;

    StalledReplicaCases(SqlEndpoint endpoint) {
        this.endpoint = endpoint;
    }

    @BeforeEach
    void createShop() {
        shop = new TestShop(endpoint::createDatabase);
    }

    @AfterEach
    void resume() {
        endpoint.resumeReplica();
        shop.close();
    }

    @AfterAll
    void stop() {
        endpoint.close();
    }

    /** Fails if a timeout has made the write visible. It must appear when the replica is back. */
    private void assertWaitsForReplica(String query) {
        assertThat(endpoint.hasWaitingCommit()).isTrue();
        assertThat(shop.query(query)).isEmpty();
        endpoint.resumeReplica();
        Patiently.await(
                "the commit has ended", MAX_WAIT, () -> !shop.query(query).isEmpty());
    }

    private TransactionalLog log(String options) {
        SqlTxnLog.using((DataSource) shop.source()).close(); // creating the tables may take longer than the timeout
        return SqlTxnLog.using((DataSource) XaSources.of(shop.url() + options));
    }

    private static TxnProposal commit(TransactionalLog log) {
        return new TxnProposal("order", Decision.COMMIT, log.now().plus(MAX_WAIT), "first/1", List.of());
    }

    @Test
    void aDecisionThatTimesOut_staysInvisible() {
        try (TransactionalLog log = log(SHORT_TIMEOUT)) {
            endpoint.stallReplica();

            assertThatThrownBy(() -> log.decide(commit(log))).isInstanceOf(TxnException.class);

            assertWaitsForReplica("SELECT gid FROM coordkit_txn_log");
        }
    }

    @Test
    void localWorkWhoseCallerStopsWaiting_staysInvisible() {
        Duration limit = Duration.ofSeconds(3);
        try (TransactionalLog log = log("")) {
            endpoint.stallReplica();
            long began = System.nanoTime();

            assertThatThrownBy(() -> log.decide(
                            commit(log), new CallerWork(db -> TwoPhaseFixture.execute(db, insert("paid")), limit)))
                    .hasMessageContaining("has not answered within");

            assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(limit.multipliedBy(5));
            assertWaitsForReplica("SELECT id FROM item");
        }
    }

    @Test
    void aOnePhaseCommit_hasNoOutcome_untilTheReplicaIsBack() throws Exception {
        AtomicInteger scans = new AtomicInteger();
        TwoPhase other = shop.open(shop.builder(
                        XaDatabase.of("shop", WatchedSource.of(shop.source(), scans::incrementAndGet)), true)
                .scanEvery(Duration.ofMillis(100)));
        TwoPhase coordinator = shop.coordinator(XaSources.of(shop.url() + SHORT_TIMEOUT), true);
        TestShop.run(coordinator, "connect", tx -> write(tx, "SELECT 1")).orElseThrow();
        endpoint.stallReplica();

        assertThat(coordinator.begin("paid").timeout(Duration.ofSeconds(3)).run(tx -> write(tx, insert("paid"))))
                .isInstanceOf(Outcome.Unknown.class);
        int before = scans.get();
        Patiently.await("scans after the deadline", MAX_WAIT, () -> scans.get() > before + SCANS);

        assertThat(other.outcome("paid")).isEmpty();
        assertWaitsForReplica("SELECT id FROM item");
        assertThat(other.outcome("paid")).map(TxnStatus::state).contains(TxnState.COMMITTED);
    }

    /** MySQL lists such a commit as prepared, and nothing else tells of it. A kill would end its wait. */
    @Test
    void aFrameworksCommitInOneDatabase_outlastsTheScansOfOthers() throws Exception {
        AtomicInteger scans = new AtomicInteger();
        shop.open(shop.builder(XaDatabase.of("shop", WatchedSource.of(shop.source(), scans::incrementAndGet)), false)
                .scanEvery(Duration.ofMillis(100)));
        var opener = (Branches.Opener) shop.coordinator(shop.source(), false).begin("unnamed");
        Branches branches = opener.open(new TransactionConnections(), Duration.ofSeconds(3), false);
        long began = System.nanoTime();
        var source = (JoiningSource) XaDatabase.joining("shop", (DataSource) shop.source());
        TwoPhaseFixture.execute(branches.connection(source), insert("paid"));
        endpoint.stallReplica();

        CompletableFuture<Void> commit = CompletableFuture.runAsync(branches::commit, Thread.ofPlatform()::start);
        Patiently.await(
                "the deadline",
                MAX_WAIT,
                () -> System.nanoTime() - began > Duration.ofSeconds(4).toNanos());
        int before = scans.get();
        Patiently.await("scans after the deadline", MAX_WAIT, () -> scans.get() > before + 2 * SCANS);

        assertWaitsForReplica("SELECT id FROM item");
        assertThat(commit).succeedsWithin(MAX_WAIT);
    }

    @Test
    void anAbortThatTimesOut_staysInvisible() {
        TwoPhase coordinator = shop.coordinator(XaSources.of(shop.url() + SHORT_TIMEOUT), true);
        endpoint.stallReplica();

        assertThatThrownBy(() -> coordinator.resolve("order")).isInstanceOf(TxnException.class);

        assertWaitsForReplica("SELECT gid FROM coordkit_xa_outcome");
    }
}
