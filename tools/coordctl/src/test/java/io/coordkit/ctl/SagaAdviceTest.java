package io.coordkit.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.internal.sql.Statements;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaDetails;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.saga.GuardedSagaParticipant;
import io.coordkit.txn.saga.SqlSagas;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator finds each stuck saga in the list, and runs the commands that {@code saga show} prints. */
class SagaAdviceTest {
    private static final String WHAT = "what to do";
    private static final String TOOK_EFFECT = "if it took effect";
    private static final String NO_EFFECT = "if it has no effect";
    private static final Duration DAY = Duration.ofDays(1);
    private static final ParticipantType<String, Void> LEDGER = ParticipantType.of("ledger", Codec.text());

    private final HikariDataSource pool = new HikariDataSource();
    private final Provider provider = new Provider();
    private final List<String> shipped = new CopyOnWriteArrayList<>();
    private final SagaStep<String, Void> refuse = SagaStep.local("ship", (step, input) -> {
        throw new RefusedException("no carrier");
    });
    private final Saga<String> order = Saga.named("order", 1, Codec.text());
    private final GuardedSagaParticipant ledger;
    private final Sagas sagas;

    /** The statement that follows the first half of a booking. */
    private volatile String inTheMiddle = "DO 0";

    /** Never forgets a key, whatever it has declared, and repeats the errors that it has stored. */
    private static final class Provider {
        final AtomicInteger paid = new AtomicInteger();
        final Map<String, String> answers = new ConcurrentHashMap<>();
        volatile Predicate<Integer> fails = cents -> false;
        volatile boolean losesAnswers;
        volatile CompletableFuture<Boolean> arrival = CompletableFuture.completedFuture(true);

        String pay(String key, int cents) throws IOException {
            arrival.join();
            String answer =
                    answers.computeIfAbsent(key, same -> fails.test(cents) ? "500" : "R" + paid.addAndGet(cents));
            if (losesAnswers || answer.equals("500")) {
                throw new IOException(losesAnswers ? "read timed out" : "server error");
            }
            return answer;
        }
    }

    SagaAdviceTest() throws SQLException {
        pool.setJdbcUrl(TxnShop.Store.MARIADB.create());
        pool.setMinimumIdle(1);
        byHand("CREATE TABLE booked (cents INT)");
        byHand("CREATE PROCEDURE commit_early() COMMIT");
        ledger = GuardedSagaParticipant.on(
                        pool,
                        LEDGER,
                        (step, input) -> {
                            book(step.connection(), 5);
                            return null;
                        },
                        (step, input, none) -> book(step.connection(), -5))
                .open();
        sagas = SqlSagas.builder(pool)
                .participant("ledger", ledger)
                .callTimeout(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(50))
                .maxAttempts(2)
                .open();
    }

    @AfterEach
    void close() {
        sagas.close();
        ledger.close();
        pool.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void forgottenKey_endsPaidOnce(boolean refundsByHand, @TempDir Path folder) throws Exception {
        SagaStep<String, String> charge = charge(Duration.ofSeconds(2));
        provider.losesAnswers = true;
        start(order.step(charge).pivot(SagaStep.local("ship", (step, input) -> shipped.add(step.result(charge)))));
        TxnShop.await("the end of the key's memory", () -> !isRetried());
        assertThat(advice(WHAT)).contains(provider.answers.keySet());
        provider.losesAnswers = false;

        if (refundsByHand) {
            provider.pay("by hand", -15);
            follow(NO_EFFECT);
        } else {
            follow(TOOK_EFFECT);
            assertThat(awaitListed()).contains("needs a result");
            follow(TOOK_EFFECT, "--result-file=" + Files.writeString(folder.resolve("result"), "R15"));
        }
        awaitEnd(SagaState.COMPLETED);
        assertThat(provider.paid).hasValue(15);
        assertThat(shipped).containsExactly("R15");
    }

    /** Retries for as long as that is safe. */
    private boolean isRetried() {
        SagaDetails saga = show();
        if (saga.needsAttention() && saga.isRetrySafe()) {
            assertThat(sagas.admin().retry("o", saga.revision(), "ann", "again"))
                    .isTrue();
        }
        return saga.isRetrySafe();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void storedErrors_endWithANewKeyOrByHand(boolean refundsByHand) throws Exception {
        provider.fails = cents -> true;
        start(order.step(booking(false)).step(charge(DAY)).pivot(refuse));
        assertThat(awaitListed()).contains("server error");
        provider.fails = cents -> cents < 0;
        follow(WHAT);
        assertThat(awaitListed()).contains("server error");
        follow("if that cannot help");
        ctl("saga retry --name order");
        assertThat(show().changes()).last().returns("stop", SagaDetails.Change::action);
        follow(NO_EFFECT);

        awaitListed();
        assertThat(advice("if that cannot help")).contains("compensation of step 'charge'");
        provider.fails = cents -> false;
        if (refundsByHand) {
            provider.pay("by hand", -15);
        }
        follow(refundsByHand ? TOOK_EFFECT : NO_EFFECT);
        awaitEnd(SagaState.COMPENSATED);
        assertThat(provider.paid).hasValue(0);
        assertThat(booked()).isZero();
    }

    @Test
    void hangingCall_isStopped_andItsLateSuccessIsListedAfterTheEnd() throws Exception {
        CompletableFuture<Boolean> late = new CompletableFuture<>();
        provider.arrival = late;
        start(order.step(charge(DAY)));
        TxnShop.await("the call", () -> late.getNumberOfDependents() > 0);
        provider.arrival = CompletableFuture.completedFuture(true);
        assertThat(ctl("saga ls --state unfinished").out()).contains("charge");
        follow("if the call never ends");
        follow(NO_EFFECT);
        awaitEnd(SagaState.COMPLETED);

        late.complete(true);
        assertThat(awaitListed()).contains("completed");
        assertThat(sagas.admin().versions().get(0).needingAttention()).isOne();
        assertThat(advice(WHAT)).contains("Undo it by hand");
        provider.pay("by hand", -15);
        follow(WHAT);
        awaitEnd(SagaState.COMPLETED);
        assertThat(sagas.admin().versions()).isEmpty();
        assertThat(provider.paid).hasValue(15);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void stepInDoubt_isCompletedOrUndoneByHand(boolean isRemote, boolean completes) throws SQLException {
        inTheMiddle = "CALL commit_early()";
        start(order.step(booking(isRemote)));
        assertThat(awaitListed()).contains("committed in the middle");
        inTheMiddle = "DO 0";
        byHand("INSERT INTO booked VALUES (" + ((completes ? 10 : 0) - booked()) + ")");
        follow(completes ? TOOK_EFFECT : NO_EFFECT);
        awaitEnd(SagaState.COMPLETED);
        assertThat(booked()).isEqualTo(10);
        TxnShop.await(
                "the end of all guard rows",
                () -> number("SELECT COUNT(*) FROM coordkit_saga_guard WHERE ended_ms IS NULL") == 0);
    }

    @Test
    void remoteActionByHand_isAlsoUndoneByHand() throws SQLException {
        inTheMiddle = "SELECT missing";
        start(order.step(booking(true)).pivot(refuse));
        awaitListed();
        follow("if that cannot help");
        assertThat(ctl("saga settle o --no-effect --reason=x --if-revision " + show().revision())
                        .expect(Exit.FAILED)
                        .err())
                .contains("Only the participant's guard");
        byHand("INSERT INTO booked VALUES (10)");
        follow(TOOK_EFFECT);

        assertThat(awaitListed()).contains("Undo what was done by hand");
        byHand("INSERT INTO booked VALUES (-10)");
        follow(TOOK_EFFECT);
        awaitEnd(SagaState.COMPENSATED);
        assertThat(booked()).isZero();
    }

    private SagaStep<String, String> charge(Duration memory) {
        return SagaStep.outside(
                "charge",
                KeyGuarantee.repeatsAnswers(memory),
                Codec.text(),
                (step, input) -> provider.pay(step.key(), 15),
                (step, input, receipt) -> provider.pay(step.key(), -15));
    }

    private SagaStep<String, Void> booking(boolean isRemote) {
        return isRemote
                ? SagaStep.remote("book", LEDGER, (step, input) -> input)
                : SagaStep.local(
                        "book",
                        (step, input) -> book(step.connection(), 5),
                        (step, input) -> book(step.connection(), -5));
    }

    private void book(Connection connection, int half) throws SQLException {
        try (Statement sql = connection.createStatement()) {
            sql.execute("INSERT INTO booked VALUES (" + half + ")");
            sql.execute(inTheMiddle);
            sql.execute("INSERT INTO booked VALUES (" + half + ")");
        }
    }

    private void byHand(String statement) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            Statements.on(connection).execute(statement);
        }
    }

    private int booked() {
        return number("SELECT SUM(cents) FROM booked");
    }

    private int number(String query) {
        try (Connection connection = pool.getConnection()) {
            return Statements.on(connection).one(row -> row.getInt(1), query);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private void start(Saga<String> saga) {
        assertThat(sagas.register(saga).start(saga, "o", "").isNew()).isTrue();
    }

    private SagaDetails show() {
        return sagas.admin().show("o").orElseThrow();
    }

    private String awaitListed() {
        TxnShop.await("the need for attention", () -> show().needsAttention());
        return ctl("saga ls --state attention -o json").expect(Exit.DONE).out();
    }

    private void awaitEnd(SagaState expected) {
        TxnShop.await("the end", () -> show().state().isFinished() || show().needsAttention());
        assertThat(show().needsAttention()).as(show().lastError()).isFalse();
        assertThat(show().state()).isEqualTo(expected);
    }

    private String advice(String heading) {
        String shown = ctl("saga show o").expect(Exit.DONE).out();
        return shown.lines()
                .filter(line -> line.startsWith(heading + ":"))
                .findFirst()
                .orElseThrow(() -> new AssertionError(shown));
    }

    private void follow(String heading, String... more) {
        ctl(advice(heading).split("coordctl ", 2)[1], more).expect(Exit.DONE);
    }

    private Ctl ctl(String command, String... more) {
        return Ctl.with(
                Map.of("coordkit.sagas.database", pool.getJdbcUrl()),
                Stream.concat(Stream.of(command.split(" ", -1)), Stream.of(more))
                        .toArray(String[]::new));
    }
}
