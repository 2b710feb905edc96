package io.coordkit.txn.tcc.coordinator;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.observe.CoordEvent;
import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TooLate;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.Payload;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.tcc.TccCoordinator;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.h2.jdbcx.JdbcConnectionPool;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TccCoordinatorTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final BranchEndpoint WILLING = call -> CompletableFuture.completedStage(new BranchReply.Done());

    private final JdbcConnectionPool pool = JdbcConnectionPool.create(
            "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0", "sa", "");
    private final TxnLog log = SqlTxnLog.using(pool);
    private final BlockingQueue<CoordEvent> events = new LinkedBlockingQueue<>();

    @AfterEach
    void dispose() {
        pool.dispose();
    }

    private CoordEvent next() throws InterruptedException {
        CoordEvent event = events.poll(20, TimeUnit.SECONDS);
        assertThat(event).as("an event within 20 s").isNotNull();
        return event;
    }

    @Test
    void everyStep_isObserved() throws Exception {
        try (Tcc tcc = TccCoordinator.builder()
                .log(log)
                .participant("stock", WILLING)
                .callTimeout(LONG)
                .observer(events::add)
                .open()) {
            tcc.begin("gid").timeout(LONG).run(tx -> tx.enlist(raw("stock"), new byte[0]));
            assertThat(next()).isEqualTo(new CoordEvent.TxnRecovered(0));
            assertThat(next()).isEqualTo(new CoordEvent.TxnBegan("gid", 1));
            assertThat(next()).isEqualTo(new CoordEvent.TxnBranchCalled("gid", "1", "TRY", 1, "done"));
            assertThat(next())
                    .isInstanceOfSatisfying(
                            CoordEvent.TxnDecided.class,
                            decided -> assertThat(decided.committed()).isTrue());
            assertThat(next()).isEqualTo(new CoordEvent.TxnBranchCalled("gid", "1", "CONFIRM", 1, "done"));
            assertThat(next()).isInstanceOf(CoordEvent.TxnFinished.class);
        }
    }

    @Test
    void recovery_countsWhatItFound_andLeavesTheUnreadableAlone() throws Exception {
        leave("committing", Decision.COMMIT);
        leave("aborting", Decision.abort("left"));
        leave("unreadable", Decision.COMMIT);
        Jdbi.create(pool)
                .useHandle(handle -> handle.execute("UPDATE coordkit_txn_log SET format = 9 WHERE gid = 'unreadable'"));
        try (Tcc tcc = TccCoordinator.builder()
                .log(log)
                .participant("stock", WILLING)
                .observer(events::add)
                .open()) {
            assertThat(next()).isEqualTo(new CoordEvent.TxnRecovered(2));
            assertThat(tcc.outcome("unreadable")).isPresent();
            int finished = 0;
            while (finished < 2) {
                finished += next() instanceof CoordEvent.TxnFinished ? 1 : 0;
            }
        }
        assertThat(log.unfinished(10)).extracting(status -> status.gid()).containsExactly("unreadable");
    }

    @Test
    void aLogThatIsAskedAboutAnothersTransaction_decidesNothing_thoughBothHaveTheSameName() throws Exception {
        JdbcConnectionPool elsewhere = JdbcConnectionPool.create(
                "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0", "sa", "");
        BlockingQueue<TxnOrigin> origins = new LinkedBlockingQueue<>();
        BranchEndpoint participant = call -> {
            origins.add(call.origin());
            return WILLING.call(call);
        };
        try (Tcc asked = TccCoordinator.builder().log(log).open();
                Tcc other = TccCoordinator.builder()
                        .log(SqlTxnLog.using(elsewhere))
                        .participant("stock", participant)
                        .open()) {
            other.begin("gid").timeout(LONG).run(tx -> tx.enlist(raw("stock"), new byte[0]));
            Inquiry inquiry = new Inquiry("gid", "1", origins.take());
            assertThatThrownBy(() -> answer(asked, inquiry))
                    .hasMessageContainingAll("Coordkit.on(...).name(...)", "coordkit.tcc.replaces");
            assertThat(asked.outcome("gid")).isEmpty();
            assertThat(answer(other, inquiry)).isInstanceOf(InquiryReply.Confirm.class);
            String coordinator = inquiry.origin().coordinator();
            String mark = coordinator.substring(coordinator.indexOf('#') + 1);
            try (Tcc heir = TccCoordinator.builder().log(log).replaces(mark).open()) {
                assertThat(answer(heir, inquiry)).as("when that log is lost").isInstanceOf(InquiryReply.Cancel.class);
            }
        } finally {
            elsewhere.dispose();
        }
    }

    private static InquiryReply answer(Tcc asked, Inquiry inquiry) throws Exception {
        return asked.inquiries().ask(inquiry).toCompletableFuture().get(20, TimeUnit.SECONDS);
    }

    private void leave(String gid, Decision decision) {
        List<TxnBranch> branches = List.of(new TxnBranch("1", "stock", Payload.of(new byte[0])));
        log.decide(new TxnProposal(gid, decision, log.now().plus(LONG), "gone/1", branches));
    }

    @Test
    void start_remindsOfWhatNeedsAttention() {
        for (String gid : List.of("first", "second")) {
            leave(gid, Decision.COMMIT);
            log.needAttention(gid, "the participant is gone");
        }
        PrintStream before = System.err;
        ByteArrayOutputStream logged = new ByteArrayOutputStream();
        System.setErr(new PrintStream(logged, true, StandardCharsets.UTF_8));
        try (Tcc tcc =
                TccCoordinator.builder().log(log).participant("stock", WILLING).open()) {
            Patiently.await(
                    "a line with the count and the call to make",
                    LONG,
                    () -> logged.toString(StandardCharsets.UTF_8).contains("For the oldest, run: coordctl txn retry "));
            assertThat(tcc.admin().needingAttention(10)).hasSize(2);
        } finally {
            System.setErr(before);
        }
        assertThat(logged.toString(StandardCharsets.UTF_8))
                .containsOnlyOnce("need attention: 2. The oldest is 'first'")
                .contains("See docs/production/runbook.md#a-transaction-needs-attention");
    }

    @Test
    void replacedCoordinator_takesNoMore() throws Exception {
        try (Tcc first = TccCoordinator.builder()
                        .log(log)
                        .name("twin")
                        .lease(Duration.ofSeconds(2))
                        .open();
                Tcc second = TccCoordinator.builder().log(log).name("twin").open()) {
            long end = System.nanoTime() + Duration.ofSeconds(20).toNanos();
            boolean refused = false;
            for (int i = 0; !refused; i++) {
                TooLate.check(end, "the first learns of the second");
                String gid = "gid-" + i;
                try {
                    first.begin(gid).timeout(LONG).run(tx -> gid);
                } catch (IllegalStateException e) {
                    assertThat(e).hasMessageContaining("twin/");
                    refused = true;
                }
            }
            assertThat(second.begin("other").timeout(LONG).run(tx -> "value")).isInstanceOf(Outcome.Committed.class);
        }
    }

    /**
     * An observer that blocks, although it must not, blocks the timers' thread here, because it gets the event of a
     * call that timed out.
     */
    @Test
    void transactionEnds_byItsDeadline_thoughNoTimerComes() throws Exception {
        CompletableFuture<String> unblocked = new CompletableFuture<>();
        try (Tcc tcc = TccCoordinator.builder()
                .log(log)
                .participant("stock", call -> new CompletableFuture<>())
                .callTimeout(Duration.ofMillis(50))
                .observer(event -> {
                    if (event instanceof CoordEvent.TxnBranchCalled) {
                        unblocked.join();
                    }
                })
                .open()) {
            Callable<Outcome<String>> transaction = () -> tcc.begin("gid")
                    .timeout(Duration.ofMillis(500))
                    .run(tx -> tx.enlist(raw("stock"), new byte[0]).toString());
            assertThat(Crowd.run(List.of(transaction), Duration.ofSeconds(20)))
                    .singleElement()
                    .isInstanceOfSatisfying(Outcome.Aborted.class, aborted -> {
                        if (aborted.reason().startsWith("the body")) {
                            throw new TooLate("The deadline passed before the participant was called", null);
                        }
                        assertThat(aborted.reason()).contains("deadline", "stock");
                    });
        } finally {
            unblocked.complete("at the end");
        }
    }

    @Test
    void aTransactionThatWasTakenOver_isNotMarkedForAnOperator() throws Exception {
        BranchEndpoint contradicting = call -> {
            if (call.operation() == Operation.TRY) {
                return WILLING.call(call);
            }
            // Another coordinator claims the transaction while this call is under way.
            Jdbi.create(pool)
                    .useHandle(handle -> handle.execute(
                            "UPDATE coordkit_txn_log SET epoch = 2, coordinator = 'other/1' WHERE gid = 'gid'"));
            return CompletableFuture.completedStage(new BranchReply.Refused(Code.HEURISTIC, "rolled back by hand"));
        };
        try (Tcc tcc = TccCoordinator.builder()
                .log(log)
                .participant("stock", contradicting)
                .observer(events::add)
                .open()) {
            tcc.begin("gid").timeout(LONG).run(tx -> tx.enlist(raw("stock"), new byte[0]));
            while (!(next() instanceof CoordEvent.TxnNeedsAttention)) {
                // earlier events
            }
        } // waits until the coordinator's requests to the log have ended
        assertThat(log.status("gid").orElseThrow().needsAttention()).isFalse();
    }

    @Test
    void aCallerThatWaitsForPhaseTwo_alsoWaitsForCancels_ifTheParticipantsQuestionAborted() throws Exception {
        AtomicInteger cancels = new AtomicInteger();
        BranchEndpoint asking = call -> {
            if (call.operation() == Operation.TRY) {
                log.decide(new TxnProposal(
                        call.gid(), Decision.abort("a participant has asked"), call.deadline(), "asked/1", List.of()));
            } else if (cancels.incrementAndGet() == 1) {
                return CompletableFuture.failedStage(new IllegalStateException("expected by the test"));
            }
            return WILLING.call(call);
        };
        try (Tcc tcc =
                TccCoordinator.builder().log(log).participant("stock", asking).open()) {
            assertThat(tcc.begin("gid").timeout(LONG).awaitPhase2(LONG).run(tx -> tx.enlist(raw("stock"), new byte[0])))
                    .isInstanceOf(Outcome.Aborted.class);
            assertThat(cancels).hasValueGreaterThanOrEqualTo(2);
        }
    }

    @Test
    void transactionWithoutBranches_commits() throws Exception {
        try (Tcc tcc = TccCoordinator.builder().log(log).open()) {
            assertThat(tcc.begin("empty").timeout(LONG).run(tx -> tx.gid()).gid())
                    .isEqualTo("empty");
            assertThat(tcc.outcome("empty").orElseThrow().state().isCommit()).isTrue();
            assertThat(tcc.outcome("other")).isEmpty();
        }
    }

    @Test
    void badParts_areRefusedByTheirValue() {
        assertThatThrownBy(() -> TccCoordinator.builder().open())
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("log");
        assertThatThrownBy(() -> TccCoordinator.builder().participant("two words", WILLING))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("two words");
        assertThatThrownBy(() ->
                        TccCoordinator.builder().participant("stock", WILLING).participant("stock", WILLING))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("stock");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TccCoordinator.builder().callTimeout(Duration.ZERO))
                .withMessageContaining("PT0S");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TccCoordinator.builder().lease(Duration.ZERO))
                .withMessageContaining("PT0S");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TccCoordinator.builder().name("two words"))
                .withMessageContaining("two words");
    }

    @Test
    void badSettings_areRefusedByTheirKey() {
        String url = "jdbc:h2:mem:" + UUID.randomUUID();
        refused(Map.of("coordkit.tcc.user", "sa"), "coordkit.tcc.log must be set");
        refused(Map.of("coordkit.tcc.jdbc-url", url, "coordkit.tcc.retry-max", "PT0S"), "PT0S");
        refused(Map.of("coordkit.tcc.jdbc-url", url, "coordkit.tcc.participants.p", "carrier://pigeon"), "carrier");
        refused(Map.of("coordkit.tcc.jdbc-url", url, "coordkit.tcc.participants.p", "no uri"), "is malformed");
        refused(Map.of("coordkit.tcc.jdbc-url", "jdbc:nobody:x"), "jdbc:nobody:x");
        refused(Map.of("coordkit.tcc.jdbc-url", "jdbc:nobody://u:hush@x?password=hush"), "jdbc:nobody://x'");
        refused(
                Map.of("coordkit.tcc.jdbc-url", url, "coordkit.tcc.participants.p", "grpc://u:hush@no uri"),
                "participant 'p' is malformed");
        refused(Map.of("coordkit.tcc.log", "http://host/log"), "http://host/log");
        refused(Map.of("coordkit.tcc.log", "file:no uri"), "malformed URI");
        refused(Map.of("coordkit.tcc.jdbc-url", url + ";WRITE_DELAY=0", "coordkit.tcc.typo", "1"), "typo");
    }

    @Test
    void logInFiles_isOpenedByItsUri_andClosedAgain(@TempDir Path directory) throws Exception {
        Properties settings = new Properties();
        settings.setProperty(
                "coordkit.tcc.log", directory.resolve("txn").toUri().toString());
        for (int start = 0; start < 2; start++) {
            try (Coordkit kit = Coordkit.open(CoordkitConfig.fromProperties(settings))) {
                assertThat(kit.tcc().outcome("gid-0").isPresent()).isEqualTo(start == 1);
                assertThat(kit.tcc().begin("gid-" + start).timeout(LONG).run(tx -> "value"))
                        .isInstanceOf(Outcome.Committed.class);
            }
        }
    }

    private static void refused(Map<String, String> settings, String named) {
        Properties properties = new Properties();
        properties.putAll(settings);
        assertThatThrownBy(() ->
                        Coordkit.open(CoordkitConfig.fromProperties(properties)).close())
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(named)
                .hasMessageNotContaining("hush");
    }
}
