package io.coordkit.txn.twophase;

import static io.coordkit.txn.twophase.TestShop.MAX_WAIT;
import static io.coordkit.txn.twophase.TestShop.call;
import static io.coordkit.txn.twophase.TestShop.insert;
import static io.coordkit.txn.twophase.TestShop.run;
import static io.coordkit.txn.twophase.TestShop.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.internal.sql.Statements;
import io.coordkit.observe.CoordEvent;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.SqlEndpoint;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.internal.TxnOperatorView;
import io.coordkit.txn.internal.XaAccess;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A planned switchover: the old primary stays reachable and keeps its connections, but is read-only. */
@Timeout(120)
abstract class SwitchoverCases {
    static final Duration OFTEN = Duration.ofMillis(100);
    static final Duration ONLY_AT_START = Duration.ofHours(1);

    final SqlEndpoint endpoint;
    final TestShop shop;
    private final Map<String, Runnable> afterDecisions = new ConcurrentHashMap<>();

    SwitchoverCases(SqlEndpoint endpoint) {
        this.endpoint = endpoint;
        this.shop = new TestShop(endpoint::createDatabase);
    }

    @AfterEach
    void close() {
        try (endpoint) {
            shop.close();
        }
    }

    final XaDatabase database() {
        return XaDatabase.of("shop", shop.source());
    }

    /** Such a coordinator can {@link #commitAfter} a task. */
    final TwoPhase coordinator(XaDatabase database, boolean onePhase, Duration scanEvery) {
        return shop.open(shop.builder(database, onePhase).scanEvery(scanEvery).observer(event -> {
            if (event instanceof CoordEvent.TxnDecided decided) {
                Optional.ofNullable(afterDecisions.remove(decided.gid())).ifPresent(Runnable::run);
            }
        }));
    }

    private TwoPhase coordinator(Duration scanEvery) {
        return coordinator(database(), false, scanEvery);
    }

    private XaParticipant.Builder<byte[]> participant() {
        return TestShop.participant(database(), (db, call, payload) -> db.execute(insert(call.gid())))
                .askEvery(ONLY_AT_START);
    }

    final List<String> query(SqlServer server, String sql) {
        return Jdbi.create(server.jdbcUrl(shop.name()))
                .withHandle(db -> db.select(sql).mapTo(String.class).list());
    }

    final void awaitOnNewPrimary(String... items) {
        Patiently.await(
                "the new primary has committed the items",
                MAX_WAIT,
                () -> query(endpoint.second(), "SELECT id FROM item ORDER BY id")
                        .equals(List.of(items)));
    }

    private static TxnOperatorView operatorView(TwoPhase coordinator) {
        return ((TxnOperatorView.Source) coordinator.admin()).operatorView();
    }

    /** Commits a transaction, and runs a task between its prepare and its commit. */
    final void commitAfter(TwoPhase coordinator, String gid, Runnable task) throws InterruptedException {
        FutureTask<?> between = new FutureTask<>(task, null);
        afterDecisions.put(gid, between);
        assertThat(coordinator
                        .begin(gid)
                        .timeout(MAX_WAIT)
                        .awaitPhase2(Duration.ofMillis(500))
                        .run(tx -> write(tx, insert(gid)), (log, done) -> {})) // local work rules out one phase
                .isInstanceOf(Outcome.Committed.class);
        assertThat(between).succeedsWithin(Duration.ZERO);
    }

    static void commit(TwoPhase coordinator, String gid) throws InterruptedException {
        assertThat(run(coordinator, gid, tx -> write(tx, insert(gid)))).isInstanceOf(Outcome.Committed.class);
    }

    @Test
    @Tag("topology")
    void afterTheManualsProcedure_noTransferIsHalfLost_andTheOldPrimaryRejoins() throws Exception {
        try (PausedTransfers transfers = new PausedTransfers(shop)) {
            transfers.assertWholeAfter(() -> {
                endpoint.fenceAndPromote();
                endpoint.leadTo(endpoint.second());
            });
        }

        endpoint.rejoin();

        String balances = "SELECT balance FROM account ORDER BY id";
        assertThat(query(endpoint.first(), balances)).isEqualTo(query(endpoint.second(), balances));
        assertThat(query(endpoint.first(), shop.listPrepared())).isEmpty();
    }

    @Test
    void aCommitWhoseConnectionIsLost_isRetriedOnTheNewPrimary() throws Exception {
        TwoPhase coordinator = coordinator(database(), true, ONLY_AT_START);
        assertThat(coordinator.outcome("none")).isEmpty(); // leaves a connection for recovery open
        endpoint.switchOver();

        commitAfter(coordinator, "lost", () -> endpoint.endConnectionsTo(endpoint.second()));

        awaitOnNewPrimary("lost");
    }

    @Test
    void theFirstRejectedWrite_replacesIdleAndBusyConnections() throws Exception {
        TwoPhase coordinator = coordinator(ONLY_AT_START);
        XaParticipant<byte[]> participant = shop.open(participant());
        for (Operation operation : List.of(Operation.TRY, Operation.CANCEL)) {
            List.of("x", "y", "z").forEach(gid -> call(participant, gid, operation));
        }
        call(participant, "busy", Operation.TRY); // keeps its connection
        commit(coordinator, "a");
        endpoint.promote(); // the address follows later, because a late first scan could replace the connections too

        assertThatThrownBy(() -> commit(coordinator, "rejected")).isInstanceOf(TxnException.class);
        assertThatThrownBy(() -> call(participant, "rejected", Operation.TRY)).hasCauseInstanceOf(TxnException.class);
        endpoint.leadTo(endpoint.second());

        commit(coordinator, "b");
        call(participant, "busy", Operation.CANCEL);
        call(participant, "c", Operation.TRY);
        call(participant, "c", Operation.CONFIRM);
        assertThat(shop.items()).containsExactly("a", "b", "c");
    }

    @Test
    void whileTheAddressLeadsToTheOldPrimary_noCommitCountsAsEnded() throws Exception {
        XaParticipant<byte[]> participant = shop.open(participant());
        TwoPhase coordinator = coordinator(OFTEN);
        XaAccess console = Objects.requireNonNull(operatorView(coordinator).databases());
        endpoint.switchOver();
        XaDatabase direct = XaDatabase.of("shop", XaSources.of(endpoint.second().jdbcUrl(shop.name())));
        try (XaParticipant<byte[]> other = TestShop.participant(
                        direct, (db, call, payload) -> db.execute(insert(call.gid())))
                .open()) {
            call(other, "remote", Operation.TRY);
        }
        commitAfter(coordinator, "local", () -> {
            endpoint.leadTo(endpoint.first());
            endpoint.endConnectionsTo(endpoint.second());
        });

        assertThatThrownBy(() -> call(participant, "remote", Operation.CONFIRM)).hasMessageContaining("read-only");
        Patiently.await(
                "the console reports the server",
                MAX_WAIT,
                () -> String.valueOf(console.prepared().failures().get("shop")).contains("read-only"));
        assertThat(coordinator.unfinished(9)).hasSize(1);

        endpoint.leadTo(endpoint.second());
        assertThat(call(participant, "remote", Operation.CONFIRM)).isEqualTo(new BranchReply.Done());
        awaitOnNewPrimary("local", "remote");
        Patiently.await(
                "a scan succeeds", MAX_WAIT, () -> console.prepared().failures().isEmpty());
    }

    @Test
    @Tag("topology")
    void aBranchThatWasPreparedBeforeTheSwitchover_commitsOnTheNewPrimary() throws Exception {
        commitAfter(coordinator(OFTEN), "between", endpoint::switchOver);

        awaitOnNewPrimary("between");
    }

    @Test
    @Tag("topology")
    void aScan_replacesTheConnectionsOfReadOnlyBranches() throws Exception {
        TwoPhase coordinator = coordinator(OFTEN);
        commit(coordinator, "a");
        endpoint.switchOver();
        shop.execute(insert("b"));

        AtomicLong runs = new AtomicLong();
        Patiently.await(
                "a transaction reads the new item",
                MAX_WAIT,
                () -> count(coordinator, "r" + runs.incrementAndGet()) == 2);
    }

    private static int count(TwoPhase coordinator, String gid) {
        try {
            return run(coordinator, gid, tx -> {
                        tx.readOnly("shop");
                        return Statements.on(tx.connection("shop"))
                                .one(row -> row.getInt(1), "SELECT COUNT(*) FROM item");
                    })
                    .orElseThrow();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    @Tag("topology")
    void theOutcomeOfAOnePhaseCommit_isReadFromTheNewPrimary() throws Exception {
        TwoPhase coordinator = shop.open(shop.builder(database(), true).scanEvery(ONLY_AT_START));
        assertThat(coordinator.outcome("alone")).isEmpty();
        endpoint.switchOver();

        commit(shop.coordinator(shop.source(), true), "alone");

        assertThat(coordinator.outcome("alone").orElseThrow().state()).isEqualTo(TxnState.COMMITTED);
    }

    @Test
    @Tag("topology")
    void operators_seeAndEndTheBranchesOfTheNewPrimary() {
        TwoPhase coordinator = coordinator(ONLY_AT_START);
        XaAccess coordctl = new DetachedDatabases(
                List.of(new DetachedDatabases.Database(database(), database(), Optional.empty())),
                "home",
                Optional.empty(),
                operatorView(coordinator).log());
        XaParticipant<byte[]> watching = shop.open(participant().askEvery(OFTEN));
        assertThat(coordctl.prepared().branches()).isEmpty();
        endpoint.switchOver();
        try (XaParticipant<byte[]> other = participant().open()) {
            call(other, "waiting", Operation.TRY);
        }

        Patiently.await(
                "a scan finds the branch", MAX_WAIT, () -> watching.inDoubt().size() == 1);
        XaAccess.Handle branch =
                Objects.requireNonNull(coordctl.prepared().branches().get(0).handle());
        endpoint.leadTo(endpoint.first());
        assertThatThrownBy(() -> branch.end(true)).hasMessageContaining("read-only");
        endpoint.leadTo(endpoint.second());
        assertThat(branch.end(true)).isTrue();
        awaitOnNewPrimary("waiting");
    }

    @Test
    @Tag("topology")
    void readOnlyBranchesAndRollbacks_workWhileTheServerIsReadOnly() {
        TwoPhase coordinator = coordinator(OFTEN);
        XaParticipant<byte[]> writing = shop.open(participant());
        XaParticipant<byte[]> reading = shop.open(
                TestShop.participant(database(), (db, call, payload) -> {}).readOnly());
        endpoint.promote();

        assertThat(count(coordinator, "count")).isZero();
        assertThat(call(reading, "read", Operation.TRY)).isEqualTo(new BranchReply.ReadOnly());
        assertThat(call(reading, "read", Operation.CONFIRM)).isEqualTo(new BranchReply.Done());
        assertThat(call(writing, "other", Operation.CANCEL)).isEqualTo(new BranchReply.Done());
    }
}
