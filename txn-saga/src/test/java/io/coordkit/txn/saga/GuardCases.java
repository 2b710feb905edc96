package io.coordkit.txn.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.WorkGate;
import io.coordkit.internal.sql.Statements;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.TryReply;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The contract, and what else must hold on each database. */
abstract class GuardCases extends GuardedContract {
    private static final ParticipantType<String, Void> MAIL = ParticipantType.of("mail", Codec.text());

    @Override
    protected final SagaEndpoint openParticipant(ParticipantType<String, byte[]> type) {
        return guarded(type).open();
    }

    /** Creates the procedure {@code commit_early}. */
    abstract String procedure();

    final void execute(String statement, Object... arguments) throws SQLException {
        try (Connection connection = database().getConnection()) {
            Statements.on(connection).update(statement, arguments);
        }
    }

    private List<String> storedRuns() {
        try (Connection connection = database().getConnection()) {
            return Statements.on(connection)
                    .list(
                            row -> row.getString(1),
                            "SELECT run_id FROM coordkit_saga_guard WHERE run_id LIKE ?",
                            run + "%");
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private void age(String ofRun, int days) throws SQLException {
        long millis = Duration.ofDays(days).toMillis();
        execute(
                "UPDATE coordkit_saga_guard SET created_ms = 1, ended_ms = ended_ms - ? WHERE run_id = ?",
                millis,
                ofRun);
    }

    @Test
    void rows_areDeletedOnlyARetentionAfterTheEndOfTheirRun() throws Exception {
        SagaEndpoint participant = participant();
        get(participant.act(call(run + "-open", "done")));
        get(participant.compensate(call(run + "-open", "compensated")));
        get(participant.act(call(run + "-recent", "done")));
        get(participant.act(call(run + "-old", "done")));
        get(participant.compensate(call(run + "-old", "compensated")));
        get(participant.forget("stock", List.of(run + "-recent", run + "-old")));
        // A purge that has begun can end after close. So this participant needs its own name, and a longer retention.
        ParticipantType<String, Void> other = ParticipantType.of("archive", Codec.text());
        try (SagaEndpoint archive = GuardedSagaParticipant.irreversible(database(), other, (step, text) -> null)
                .retention(Duration.ofDays(2000))
                .open()) {
            get(archive.forget("archive", List.of(run + "-open")));
        }
        age(run + "-open", 1000);
        age(run + "-recent", 7);
        age(run + "-old", 9);

        participant(); // purges at its start
        Patiently.await(
                "the old rows are deleted",
                Duration.ofMinutes(1),
                () -> !storedRuns().contains(run + "-old"));
        // The third row of the open run belongs to the other participant.
        assertThat(storedRuns())
                .containsExactlyInAnyOrder(run + "-open", run + "-open", run + "-open", run + "-recent");
    }

    @Test
    void rowsOfCallsAfterTheEndOfTheirRun_areDeletedToo() throws Exception {
        SagaEndpoint participant = participant();
        List<String> abandoned = List.of(run + "-known", run + "-unknown");
        get(participant.act(call(run + "-known", "early")));
        get(participant.forget("stock", abandoned));
        for (String each : abandoned) {
            get(participant.act(call(each, "late")));
            get(participant.compensate(call(each, "later")));
        }

        for (int rowsLeft : List.of(4, 0)) {
            for (String each : abandoned) {
                age(each, 9);
            }
            participant(); // purges at its start
            Patiently.await(
                    "the old rows are deleted",
                    Duration.ofMinutes(1),
                    () -> storedRuns().size() == rowsLeft);
        }
    }

    @Test
    void theEndOfARun_keepsTheTimeThatAnotherProcessWroteMeanwhile() throws Exception {
        SagaEndpoint participant = participant();
        get(participant.act(call(run, "done")));
        long first = Instant.now().minus(Duration.ofDays(1)).toEpochMilli();
        try (Connection other = database().getConnection()) {
            other.setAutoCommit(false);
            Statements sql = Statements.on(other);
            sql.update("UPDATE coordkit_saga_guard SET ended_ms = ? WHERE run_id = ?", first, run);
            CompletionStage<BranchReply> waiting = participant.forget("stock", List.of(run));
            assertThat(waiting).failsWithin(Duration.ofMillis(300)).withThrowableOfType(TimeoutException.class);
            other.commit();
            get(waiting);
            List<Long> stored =
                    sql.list(row -> row.getLong(1), "SELECT ended_ms FROM coordkit_saga_guard WHERE run_id = ?", run);
            assertThat(stored).containsExactly(first);
        }
    }

    @Test
    void aCall_isTooOldAfterHalfTheRetention() throws Exception {
        SagaEndpoint participant = participant();
        Function<Integer, SagaCall> daysOld = days ->
                SagaCall.of(run, "step", "id", "name", "stock", Instant.now().minus(Duration.ofDays(days)));
        assertThat(assertRefused(get(participant.act(daysOld.apply(5))).reply(), Code.LATE_TRY)
                        .reason())
                .contains("clocks");
        assertThat(storedRuns()).isEmpty();
        assertThat(get(participant.act(daysOld.apply(3))).result()).isPresent();
    }

    @Test
    void forgetting_doesNotWaitForTheActionOfAnotherRun() throws Exception {
        CountDownLatch begun = new CountDownLatch(1);
        CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        try (SagaEndpoint mail = GuardedSagaParticipant.irreversible(database(), MAIL, (step, text) -> {
                    if (text.equals("slow")) {
                        begun.countDown();
                        mayEnd.join();
                    }
                    return null;
                })
                .open()) {
            List<String> ended =
                    IntStream.range(0, 20).mapToObj(i -> run + "-" + i).toList();
            for (String each : ended) {
                get(mail.act(call(each, "send")));
            }
            CompletionStage<TryReply> slow = mail.act(asking(call(run + "-5a", "send"), "slow"));
            try {
                assertThat(begun.await(1, TimeUnit.MINUTES)).isTrue();
                assertThat(get(mail.forget("mail", ended))).isEqualTo(new BranchReply.Done());
            } finally {
                mayEnd.complete(null);
            }
            assertThat(get(slow)).isEqualTo(TryReply.of(new BranchReply.Done()));
        }
    }

    @Test
    void anIrreversibleStep_andAStepOfAnotherParticipant_areNeverReportedAsCompensated() throws Exception {
        try (SagaEndpoint mail = GuardedSagaParticipant.irreversible(database(), MAIL, (step, text) -> null)
                .open()) {
            TryReply sent = get(mail.act(call(run, "send")));
            assertRefused(get(mail.compensate(call(run, "send"))), Code.UNSUPPORTED);
            assertRefused(get(participant().compensate(call(run, "send"))), Code.PAYLOAD_MISMATCH);
            assertThat(get(mail.act(call(run, "send")))).isEqualTo(sent);
        }
    }

    @Test
    void aStepWhoseProcedureHasCommitted_isInDoubt() throws Exception {
        try (Connection connection = database().getConnection()) {
            Statements.on(connection).execute(procedure());
        }
        SagaCall call = call(run, "send");
        GuardedSagaParticipant.Action<String, Void> commits = (step, text) -> {
            action(step.connection(), step.call(), text);
            try (Statement statement = step.connection().createStatement()) {
                statement.execute("CALL commit_early()");
            }
            return null;
        };
        try (SagaEndpoint mail = GuardedSagaParticipant.on(database(), MAIL, commits, (step, text, none) -> {})
                .open()) {
            CompletionStage<Boolean> done = mail.act(call)
                    .handle((reply, failure) -> failure == null && reply.reply() instanceof BranchReply.Done);
            assertThat(done.toCompletableFuture().get(1, TimeUnit.MINUTES)).isFalse();
            if (effects(call).isEmpty()) { // PostgreSQL rejects the commit
                assertThat(storedRuns()).isEmpty();
                return;
            }
            assertRefused(get(mail.act(call)).reply(), Code.HEURISTIC);
            assertRefused(get(mail.compensate(call)), Code.HEURISTIC);
            assertThat(effects(call)).hasSize(1);
        }
    }

    @Test
    void theCountOfARepeat_isStoredOnlyWhileItRuns() throws Exception {
        try (SagaEndpoint mail = GuardedSagaParticipant.irreversible(database(), MAIL, (step, text) -> {
                    assertThat(storedRuns()).as("the committed count").hasSize(1);
                    return null;
                })
                .open()) {
            assertThat(get(mail.act(call(run, "send").withRepeat(true))).reply())
                    .isEqualTo(new BranchReply.Done());
        }
        assertThat(storedRuns()).as("the step's own row").hasSize(1);
    }

    @Test
    void aPlannedClose_takesBackOnlyItsOwnCount_whileTheCompensationHoldsItsRow() throws Exception {
        SagaCall call = call(run, "send");
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        CompletableFuture<Boolean> resume = new CompletableFuture<>();
        GuardedSagaParticipant.Compensation<String, Void> hangs = (step, text, none) -> {
            begun.complete(true);
            resume.join();
        };
        try {
            long closeBegan;
            try (GuardedSagaParticipant mail = GuardedSagaParticipant.on(database(), MAIL, (step, text) -> null, hangs)
                    .open()) {
                get(mail.act(call));
                storeDeaths("compensate", 3);
                var _ = mail.compensate(call.withRepeat(true)).thenRun(() -> begun.complete(false));
                assertThat(get(begun)).as("the compensation runs").isTrue();
                closeBegan = System.nanoTime();
                WorkGate.close(List.of(mail.gate()), Duration.ZERO);
            }
            // A close waits up to 1 s for its write. Only after that does the write continue in the background.
            if (System.nanoTime() - closeBegan >= Duration.ofSeconds(1).toNanos()) {
                Patiently.await(
                        "the write of the close",
                        Duration.ofMinutes(1),
                        () -> !storedDeaths().contains(4));
            }
            assertThat(storedDeaths()).containsExactly(3);
        } finally {
            resume.complete(true);
        }
    }

    /** The first call after an operator's retry succeeds, but its answer is lost. */
    @Test
    void aSuccess_resetsTheCountOfDeaths() throws Exception {
        SagaCall call = call(run, "send");
        try (SagaEndpoint mail = GuardedSagaParticipant.on(
                        database(), MAIL, (step, text) -> null, (step, text, none) -> {})
                .open()) {
            storeDeaths("act", 4);
            storeDeaths("compensate", 4);
            assertRefused(get(mail.act(call.withRepeat(true))).reply(), Code.UNSUPPORTED);
            get(mail.act(call));
            assertThat(get(mail.act(call.withRepeat(true))).reply()).isEqualTo(new BranchReply.Done());

            assertRefused(get(mail.compensate(call.withRepeat(true))), Code.UNSUPPORTED);
            get(mail.compensate(call));
            assertThat(get(mail.compensate(call.withRepeat(true)))).isEqualTo(new BranchReply.Done());
            assertThat(storedDeaths()).isEmpty();
        }
    }

    private void storeDeaths(String operation, int deaths) throws SQLException {
        try (Connection connection = database().getConnection()) {
            Statements.on(connection)
                    .update(
                            "INSERT INTO coordkit_saga_guard (run_id, step, participant, saga_id, saga_name, state,"
                                    + " seen, created_ms) VALUES (?, ?, ?, '-', '-', 3, ?, 1)",
                            run,
                            SagaCrashCounts.counter("send", operation),
                            MAIL.name(),
                            deaths);
        }
    }

    private List<Integer> storedDeaths() {
        try (Connection connection = database().getConnection()) {
            return Statements.on(connection)
                    .list(
                            row -> row.getInt(1),
                            "SELECT seen FROM coordkit_saga_guard WHERE run_id = ? AND saga_id = '-'",
                            run);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
