package io.coordkit.txn.tcc.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Payload;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.FileTxnLog;
import io.coordkit.txn.core.RetrySchedule;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.internal.LogAccess;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.tcc.TccCoordinator;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A worker shares the log of a service, but lacks some of its participants. */
class MissingParticipantsTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(60);

    enum Store {
        SQL,
        FILES
    }

    private final Queue<String> calls = new ConcurrentLinkedQueue<>();

    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource
    void theWorkerCompletesWhatItCan_andLeavesTheRestToTheService(Store store) {
        try (TxnLog log = open(store)) {
            for (int i = 0; i < 101; i++) { // more than one claim reads
                leave(log, "order-" + i, "stock");
            }
            leave(log, "partly", "stock", "mail");
            leave(log, "wholly", "mail");

            try (Tcc worker = builder(log, "mail").open()) {
                Patiently.await(
                        "two confirms",
                        MAX_WAIT,
                        () -> calls.size() >= 2 && worker.unfinished(200).size() == 102);
                assertThat(calls).containsOnly("CONFIRM partly mail", "CONFIRM wholly mail");
                assertThat(log.find("partly").orElseThrow().coordinator()).isEqualTo("gone/1");

                assertServiceCompletes(log);
                assertThat(calls).contains("CONFIRM partly stock", "CONFIRM order-100 stock");
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void ifNoCoordinatorHasTheParticipant_theTransactionNeedsAttention(Store store) {
        try (TxnLog log = open(store)) {
            leave(log, "order", "stock");
            RetrySchedule quick = RetrySchedule.DEFAULTS.withWaits(Duration.ofMillis(10), Duration.ofMillis(10));

            try (Tcc worker = builder(log)
                    .lease(Duration.ofSeconds(1))
                    .retry(quick)
                    .maxAttempts(1)
                    .open()) {
                Patiently.await(
                        "the mark",
                        MAX_WAIT,
                        () -> !worker.admin().needingAttention(1).isEmpty());
            }

            assertThat(log.status("order").orElseThrow().note()).contains("no participant 'stock'");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aRetryAtTheWorker_reachesTheService(Store store) {
        try (TxnLog log = open(store)) {
            leave(log, "order", "stock");
            log.needAttention("order", "no answer");

            try (Tcc worker = builder(log).open()) {
                assertThat(worker.admin().retry("order")).isTrue();
                assertThat(log.find("order").orElseThrow().coordinator()).isEqualTo(LogAccess.NOBODY);
                assertServiceCompletes(log);
            }
        }
    }

    private void assertServiceCompletes(TxnLog log) {
        try (Tcc service = builder(log, "stock", "mail").open()) {
            Patiently.await(
                    "all are finished", MAX_WAIT, () -> service.unfinished(1).isEmpty());
        }
    }

    private TxnLog open(Store store) {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        return store == Store.SQL ? SqlTxnLog.using(database) : FileTxnLog.open(directory);
    }

    private TccCoordinator.Builder builder(TxnLog log, String... participants) {
        TccCoordinator.Builder builder = TccCoordinator.builder().log(log);
        for (String name : participants) {
            builder.participant(name, call -> {
                calls.add(call.operation() + " " + call.gid() + " " + name);
                return CompletableFuture.completedStage(new BranchReply.Done());
            });
        }
        return builder;
    }

    private static void leave(TxnLog log, String gid, String... participants) {
        int size = gid.startsWith("order") ? 1 : 20_000; // large entries are read separately
        List<TxnBranch> branches = Stream.of(participants)
                .map(name -> new TxnBranch(name, name, Payload.of(new byte[size])))
                .toList();
        log.decide(
                new TxnProposal(gid, Decision.COMMIT, log.now().plus(MAX_WAIT), "gone/1", branches),
                TxnFacts.NONE.ofKind("tcc"));
    }
}
