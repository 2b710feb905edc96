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
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.internal.SettleChoice;
import io.coordkit.txn.saga.GuardedSagaParticipant;
import io.coordkit.txn.saga.SqlSagas;
import java.io.IOException;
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

/** An application with the saga "o", and the means to run the commands that {@code saga show} prints for it. */
abstract class SagaOperator {
    static final String WHAT = "what to do";
    static final String TOOK_EFFECT = SettleChoice.CONTINUE;
    static final String NO_EFFECT = SettleChoice.RUN_AGAIN;
    static final Duration DAY = Duration.ofDays(1);
    static final ParticipantType<String, Void> LEDGER = ParticipantType.of("ledger", Codec.text());

    final HikariDataSource pool = new HikariDataSource();
    final Provider provider = new Provider();
    final List<String> shipped = new CopyOnWriteArrayList<>();
    final SagaStep<String, Void> refuse = SagaStep.local("ship", (step, input) -> {
        throw new RefusedException("no carrier");
    });
    final Saga<String> order = Saga.named("order", 1, Codec.text());
    final GuardedSagaParticipant ledger;
    Sagas sagas;

    /** The statement that follows the first half of a booking. */
    volatile String inTheMiddle = "DO 0";

    /** Never forgets a key, whatever it has declared, and repeats the errors that it has stored. */
    static final class Provider {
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

    SagaOperator() throws SQLException {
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
        sagas = open(ledger);
    }

    final Sagas open(SagaEndpoint endpoint) {
        return SqlSagas.builder(pool)
                .lease(Duration.ofHours(1))
                .participant("ledger", endpoint)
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

    SagaStep<String, String> charge() {
        return SagaStep.outside(
                "charge",
                KeyGuarantee.repeatsAnswers(DAY),
                Codec.text(),
                (step, input) -> provider.pay(step.key(), 15),
                (step, input, receipt) -> provider.pay(step.key(), -15));
    }

    SagaStep<String, Void> booking(boolean isRemote) {
        return isRemote
                ? SagaStep.remote("book", LEDGER, (step, input) -> input)
                : SagaStep.local(
                        "book",
                        (step, input) -> book(step.connection(), 5),
                        (step, input) -> book(step.connection(), -5));
    }

    void book(Connection connection, int half) throws SQLException {
        try (Statement sql = connection.createStatement()) {
            sql.execute("INSERT INTO booked VALUES (" + half + ")");
            sql.execute(inTheMiddle);
            sql.execute("INSERT INTO booked VALUES (" + half + ")");
        }
    }

    void byHand(String statement) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            Statements.on(connection).execute(statement);
        }
    }

    int booked() {
        return number("SELECT SUM(cents) FROM booked");
    }

    int number(String query) {
        try (Connection connection = pool.getConnection()) {
            return Statements.on(connection).one(row -> row.getInt(1), query);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    void start(Saga<String> saga) {
        assertThat(sagas.register(saga).start(saga, "o", "").isNew()).isTrue();
    }

    SagaDetails show() {
        return sagas.admin().show("o").orElseThrow();
    }

    String awaitListed() {
        TxnShop.await("the need for attention", () -> show().needsAttention());
        Ctl listed = ctl("saga ls --state attention -o json").expect(ExitCode.DONE);
        assertThat(TxnShop.values(listed, "id")).containsExactly("o");
        return listed.out();
    }

    void awaitEnd(SagaState expected) {
        TxnShop.await("the end", () -> show().state().isFinished() || show().needsAttention());
        assertThat(show().needsAttention()).as(show().lastError()).isFalse();
        assertThat(show().state()).isEqualTo(expected);
    }

    String advice(String heading) {
        String shown = ctl("saga show o").expect(ExitCode.DONE).out();
        return shown.lines()
                .filter(line -> line.startsWith(heading + ":"))
                .findFirst()
                .orElseThrow(() -> new AssertionError(shown));
    }

    void follow(String heading, String... more) {
        ctl(advice(heading).split("coordctl ", 2)[1], more).expect(ExitCode.DONE);
    }

    Ctl ctl(String command, String... more) {
        return Ctl.with(
                Map.of("coordkit.sagas.database", pool.getJdbcUrl()),
                Stream.concat(Stream.of(command.split(" ", -1)), Stream.of(more))
                        .toArray(String[]::new));
    }
}
