package io.coordkit.txn.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.testkit.TestSize;
import io.coordkit.txn.Payload;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.core.internal.sql.LogDatabase;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Decisions that arrive while three others are unanswered. The test runs the log's tasks itself. */
@Timeout(120)
@SuppressWarnings("NullAway.Init") // open, before each test
abstract class SharedDecisionCases {
    private static final Instant LATER = Instant.parse("2200-01-01T00:00:00Z");
    private static final String TRACE = "00-" + "a".repeat(32) + "-" + "b".repeat(16) + "-01";

    private final HikariDataSource pool = new HikariDataSource();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Random random = new Random(TestSize.seed(getClass()));
    private TxnLog log;

    /** Returns the URL of an empty database. */
    abstract String newDatabase();

    @BeforeEach
    void open() {
        pool.setJdbcUrl(newDatabase());
        pool.setMinimumIdle(0);
        log = SqlTxnLog.using(pool);
        Stream.of("x", "y", "z").forEach(gid -> log.decideAsync(commit(gid, LATER), TxnFacts.NONE, never -> {}));
    }

    @AfterEach
    void close() {
        pool.close();
    }

    /** The payload is no text, and its end looks like padding. */
    private TxnProposal commit(String gid, Instant deadline) {
        byte[] payload = new byte[1 + random.nextInt(3_000)];
        random.nextBytes(payload);
        payload[payload.length - 1] = (byte) (random.nextBoolean() ? 0 : ' ');
        return new TxnProposal(
                gid, Decision.COMMIT, deadline, "first/1", List.of(new TxnBranch("1", "stock", Payload.of(payload))));
    }

    private CompletableFuture<TxnRecord> begin(TxnProposal proposal) {
        return log.decideAsync(proposal, facts(proposal), tasks::add).toCompletableFuture();
    }

    private static TxnFacts facts(TxnProposal proposal) {
        return proposal.gid().endsWith("7") ? TxnFacts.NONE.tracedBy(TRACE).withValue(proposal.gid()) : TxnFacts.NONE;
    }

    private List<TxnRecord> decideAll(TxnProposal... proposals) {
        List<CompletableFuture<TxnRecord>> answers =
                Stream.of(proposals).map(this::begin).toList();
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        assertThat(answers).allMatch(CompletableFuture::isDone);
        return answers.stream().map(CompletableFuture::join).toList();
    }

    @Test
    void waitingCommits_areWrittenByOneTask_andStoredExactly() {
        List<TxnProposal> proposals = IntStream.range(0, 30)
                .mapToObj(i -> commit((i % 2 == 0 ? "order-" : "Order-") + i / 2, LATER.plusMillis(i)))
                .toList();
        List<CompletableFuture<TxnRecord>> answers =
                proposals.stream().map(this::begin).toList();

        tasks.remove().run();

        assertThat(tasks).isEmpty();
        for (int i = 0; i < proposals.size(); i++) {
            TxnProposal proposal = proposals.get(i);
            TxnRecord stored = log.find(proposal.gid()).orElseThrow();
            assertThat(answers.get(i)).isCompletedWithValue(stored);
            assertThat(stored.state()).isEqualTo(TxnState.COMMITTING);
            assertThat(stored.branches()).isEqualTo(proposal.branches());
            assertThat(log.facts(proposal.gid())).contains(facts(proposal));
        }
    }

    @Test
    void threeDecisions_runSideBySide() {
        log = SqlTxnLog.using(pool);
        assertThat(decideAll(commit("a", LATER), commit("b", LATER), commit("c", LATER)))
                .hasSize(3);

        List<CompletableFuture<TxnRecord>> answers =
                Stream.of("d", "e", "f").map(gid -> begin(commit(gid, LATER))).toList();

        assertThat(tasks).hasSameSizeAs(answers);
    }

    @Test
    void passedDeadline_abortsOnlyItsOwnTransaction() {
        assertThat(decideAll(commit("a", LATER), commit("b", log.now().minusMillis(1)), commit("c", LATER)))
                .map(TxnRecord::state)
                .containsExactly(TxnState.COMMITTING, TxnState.ABORTING, TxnState.COMMITTING);
    }

    @Test
    void earlierDecision_stands() {
        TxnRecord abort = log.decide(commit("b", LATER).aborting("an inquiry came first"));

        List<TxnRecord> entries = decideAll(commit("a", LATER), commit("b", LATER));

        assertThat(entries.get(0).state()).isEqualTo(TxnState.COMMITTING);
        assertThat(entries.get(1)).isEqualTo(abort);
    }

    @Test
    void twoRunsOfOneGid_getOneDecision() {
        List<TxnRecord> entries = decideAll(commit("a", LATER), commit("a", LATER));

        assertThat(entries).containsOnly(log.find("a").orElseThrow());
    }

    /** Local work keeps its decision uncommitted for a moment, or for a minute if its process freezes. */
    @Test
    void uncommittedDuplicate_delaysOnlyItsOwnTransaction() throws Exception {
        log.decide(commit("model", LATER));
        try (Connection other = pool.getConnection();
                Statement statement = other.createStatement()) {
            other.setAutoCommit(false);
            statement.execute("UPDATE coordkit_txn_log SET gid = 'b' WHERE gid = 'model'");
            CompletableFuture<TxnRecord> free = begin(commit("a", LATER));
            CompletableFuture<TxnRecord> blocked = begin(commit("b", LATER));

            assertThat(CompletableFuture.runAsync(tasks.remove())).succeedsWithin(Duration.ofSeconds(15));
            tasks.remove().run();

            assertThat(free.join().state()).isEqualTo(TxnState.COMMITTING);
            assertThat(blocked).isNotDone();
            other.rollback();
            tasks.remove().run();
            assertThat(blocked.join().state()).isEqualTo(TxnState.COMMITTING);
        }
    }

    @Test
    void groupWithAnUnknownResult_isNotHiddenByALaterAttemptThatStoresNothing() throws Exception {
        CompletableFuture<TxnRecord> shared = begin(commit("a", LATER));
        var _ = begin(commit("b", LATER));
        try (Connection other = pool.getConnection();
                Statement statement = other.createStatement()) {
            statement.execute(
                    "DROP TABLE coordkit_txn_log"); // like a lost answer, a failure that is no known rejection
        }
        tasks.remove().run();
        pool.close();
        CompletableFuture<TxnRecord> neverSent = begin(commit("c", LATER));
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }

        assertThat(LogDatabase.hasStoredNothing(catchThrowable(shared::join))).isFalse();
        assertThat(LogDatabase.hasStoredNothing(catchThrowable(neverSent::join)))
                .isTrue();
    }

    @Test
    void closedCoordinator_leavesNoDecisionWaiting() {
        List<CompletableFuture<TxnRecord>> refused = new ArrayList<>();
        for (String gid : List.of("a", "b")) {
            refused.add(log.decideAsync(commit(gid, LATER), TxnFacts.NONE, task -> {
                        throw new RejectedExecutionException();
                    })
                    .toCompletableFuture());
        }

        assertThat(refused).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(decideAll(commit("c", LATER), commit("d", LATER))).hasSize(2);
        assertThat(log.find("a")).isEmpty();
    }
}
