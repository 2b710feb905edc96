package io.coordkit.txn.twophase;

import static io.coordkit.txn.twophase.TestShop.MAX_WAIT;
import static io.coordkit.txn.twophase.TestShop.insert;
import static io.coordkit.txn.twophase.TestShop.run;
import static io.coordkit.txn.twophase.TestShop.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.observe.CoordEvent;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.TcpProxy;
import io.coordkit.txn.AbortCause;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TxnStatus;
import java.net.URI;
import java.sql.Connection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The request or the answer of a last-resource commit is lost or late. Both databases still agree with the outcome. */
class LastResourceFaultsTest extends LastResourceFixture {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** Far less than the time for which a connection waits for an answer. */
    private static final Duration MARGIN = Duration.ofSeconds(5);

    private final TcpProxy network = proxy();

    /** Is between the client and the network. Closing it breaks the connection, but leaves a held request under way. */
    private final TcpProxy breakable =
            closeLater(TcpProxy.to(URI.create("//" + network.address()).getPort()));

    /** Has one connection, so that the next transaction notices a leak. */
    private static XaDatabase database(String name, String url) {
        return XaDatabase.of(name, XaSources.of(url)).withMaxConnections(1);
    }

    /** Does not scan, so that only the branches use the network. */
    private TwoPhase connected(TwoPhaseCoordinator.Builder builder, boolean lastResource) throws InterruptedException {
        TwoPhase coordinator = open(builder.lastResource(lastResource).scanEvery(Duration.ofHours(1)));
        assertCommitted(run(coordinator, "before", both("before")), lastResource);
        return coordinator;
    }

    private TwoPhase connectedAt(String addresses) throws InterruptedException {
        return connected(builder(database("shop", at(addresses, shop))), true);
    }

    /** After the break, connections go directly to the server. */
    private TwoPhase connectedByBreakable() throws InterruptedException {
        return connectedAt(
                breakable.address() + "," + Servers.shared().postgreSql().address());
    }

    /** Starts a transaction whose body ends with the fault. */
    private static Future<Outcome<String>> start(TwoPhase coordinator, Duration timeout, Runnable fault) {
        return inBackground(() -> coordinator.begin("a").timeout(timeout).run(tx -> {
            String value = both("a").run(tx);
            fault.run();
            return value;
        }));
    }

    /** Starts a transaction, and returns when the network holds the request of its deciding commit. */
    private Future<Outcome<String>> startAndHoldCommit(TwoPhase coordinator, Duration timeout) throws Exception {
        CompletableFuture<Long> sentByBody = new CompletableFuture<>();
        Future<Outcome<String>> outcome = start(coordinator, timeout, () -> {
            network.cutRequests();
            sentByBody.complete(network.requestedBytes());
        });
        long before = sentByBody.get();
        await("the commit is sent", () -> network.requestedBytes() > before);
        return outcome;
    }

    private void assertGoesOn(TwoPhase coordinator) throws InterruptedException {
        assertCommitted(run(coordinator, "after", both("after")), true);
    }

    @Test
    void lostAnswer_isCommitted() throws Exception {
        TwoPhase coordinator = connectedByBreakable();
        Future<Outcome<String>> outcome = start(coordinator, MAX_WAIT, network::dropReplies);
        await("the branch has committed", () -> shop.items().contains("a"));

        breakable.close();

        assertCommitted(outcome.get(), true);
        assertThat(coordinator.abortCause("a")).isEmpty();
        assertGoesOn(coordinator);
    }

    @Test
    void noAnswerUntilTheTimeout_isCommitted() throws Exception {
        TwoPhase coordinator = connectedAt(network.address());

        Outcome<String> outcome =
                start(coordinator, TIMEOUT, network::dropReplies).get();

        network.mend();
        assertCommitted(outcome, true);
        assertGoesOn(coordinator);
    }

    @Test
    void requestAfterTheAbortOfAnother_commitsNothing() throws Exception {
        TwoPhase coordinator = connectedAt(network.address());
        Future<Outcome<String>> outcome = startAndHoldCommit(coordinator, MAX_WAIT);
        assertThat(coordinator.resolve("a").state().isCommit()).isFalse();

        deliverLateCommit(network);

        assertThat(outcome.get()).isInstanceOf(Outcome.Aborted.class);
        assertWritten("a", false);
        assertGoesOn(coordinator);
    }

    private TwoPhase abortWhileTheCommitIsUnderWay(Duration timeout) throws Exception {
        TwoPhase coordinator = connectedByBreakable();
        Future<Outcome<String>> outcome = startAndHoldCommit(coordinator, timeout);

        breakable.close();

        assertThat(outcome.get()).isInstanceOf(Outcome.Aborted.class);
        await("the other branch is rolled back", () -> !hasPrepared(other));
        return coordinator;
    }

    @Test
    void requestAfterTheOwnAbort_commitsNothing() throws Exception {
        TwoPhase coordinator = abortWhileTheCommitIsUnderWay(MAX_WAIT);

        deliverLateCommit(network);

        assertWritten("a", false);
        assertGoesOn(coordinator);
    }

    @Test
    void requestAfterTheDeadline_commitsNothing_althoughTheAbortIsPurged() throws Exception {
        TwoPhase coordinator = abortWhileTheCommitIsUnderWay(TIMEOUT);
        await(
                "the abort may be purged",
                () -> !shop.query("DELETE FROM coordkit_txn_log WHERE gid = 'a' AND state > 2"
                                + " AND deadline_ms < EXTRACT(EPOCH FROM now()) * 1000 RETURNING gid")
                        .isEmpty());

        deliverLateCommit(network);

        assertWritten("a", false);
        assertGoesOn(coordinator);
    }

    @Test
    void abort_waitsForTheUncommittedRow_andFindsTheCommit() throws Exception {
        TwoPhase coordinator = connectedAt(network.address());
        Connection holder = holdUncommittedRows();
        Future<Outcome<String>> outcome = start(coordinator, MAX_WAIT, () -> {});
        awaitWaitFor("advisory");
        Future<TxnStatus> resolved = inBackground(() -> coordinator.resolve("a"));
        awaitWaitFor("transactionid");

        holder.close();

        assertThat(resolved.get().state().isCommit()).isTrue();
        assertCommitted(outcome.get(), true);
    }

    @ParameterizedTest
    @CsvSource({"shop, true", "shop, false", "other, true", "other, false"})
    void silentServer_abortsAtTheTimeout_withOrWithoutLastResource(String silent, boolean lastResource)
            throws Exception {
        boolean hasLog = silent.equals("shop");
        TwoPhase coordinator = connected(
                builder(
                        database("shop", hasLog ? at(network.address(), shop) : shop.url()),
                        database("other", hasLog ? other.url() : at(network.address(), other))),
                lastResource);
        long began = System.nanoTime();

        Outcome<String> outcome = start(coordinator, TIMEOUT, network::cut).get();

        assertThat(Duration.ofNanos(System.nanoTime() - began)).isBetween(TIMEOUT, TIMEOUT.plus(MARGIN));
        assertThat(outcome)
                .isEqualTo(new Outcome.Aborted<>("a", "participant '" + silent + "' did not answer by the deadline"));
        assertThat(coordinator.abortCause("a")).contains(new AbortCause(AbortCode.TIMED_OUT, silent, ""));
        network.mend();
        open(builder("").scanEvery(Duration.ofMillis(100))); // finds a prepare that arrives after its rollback
        assertWritten("a", false);
        assertCommitted(run(coordinator, "after", both("after")), lastResource);
    }

    @Test
    void commitThatIsFinishedElsewhere_givesItsConnectionBack() throws Exception {
        CompletableFuture<TwoPhase> coordinator = new CompletableFuture<>();
        coordinator.complete(open(builder(database("shop", shop.url()))
                .scanEvery(Duration.ofMillis(100))
                .observer(event -> {
                    if (event instanceof CoordEvent.TxnDecided decided
                            && decided.gid().equals("a")) {
                        coordinator.join().admin().force("a", true, "before the second phase");
                    }
                })));

        run(coordinator.join(), "a", tx -> write(tx, insert("a"))).orElseThrow();

        assertThat(coordinator.join().outcome("a").orElseThrow().note()).contains("before the second phase");
        assertGoesOn(coordinator.join());
    }
}
