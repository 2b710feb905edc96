package io.coordkit.txn.saga;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.spi.TryReply;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** With default settings, steps that hang stop no other step. */
@Timeout(120)
@Tag("extended")
class StepSharesTest {
    /** Five times the 3 s that the docs promise. */
    private static final Duration SOON = Duration.ofSeconds(15);

    private static final ParticipantType<String, Void> TYPE = ParticipantType.of("payments", Codec.text());

    private final HikariDataSource pool = new HikariDataSource();
    private final CompletableFuture<Boolean> repaired = new CompletableFuture<>();
    private final AtomicInteger hanging = new AtomicInteger();

    @BeforeEach
    void connect() {
        pool.setJdbcUrl(Servers.shared().postgreSql().createDatabase("shares_" + System.nanoTime()));
    }

    @AfterEach
    void close() {
        repaired.complete(true);
        pool.close();
    }

    @Test
    void twoStepsThatWaitForALockedRow_stopNoOtherSaga() throws Exception {
        List<Saga<String>> stuck =
                List.of(saga("order", "UPDATE stock SET n = n - 1"), saga("return", "UPDATE stock SET n = n + 1"));
        Saga<String> signUp = saga("sign-up", "SELECT 1");
        try (Sagas sagas = SqlSagas.builder(pool).open().register(stuck.get(0), stuck.get(1), signUp);
                Connection office = DriverManager.getConnection(pool.getJdbcUrl())) {
            execute(office, "CREATE TABLE stock AS SELECT 1000 AS n");
            office.setAutoCommit(false);
            execute(office, "UPDATE stock SET n = n + 1");
            List<SagaRun> waiting = IntStream.range(0, 100)
                    .mapToObj(i -> sagas.start(stuck.get(i / 50), "stuck-" + i, "lamp"))
                    .toList();

            assertThat(sagas.start(signUp, "healthy", "member").await(SOON).state())
                    .isEqualTo(SagaState.COMPLETED);

            office.commit();
            for (SagaRun run : waiting) {
                assertThat(run.await(SOON).state()).isEqualTo(SagaState.COMPLETED);
            }
        }
    }

    /** The statement is in the second step, so that a thread reaches it from the share of another one. */
    private static Saga<String> saga(String name, String sql) {
        return Saga.named(name, 1, Codec.text())
                .then(SagaStep.<String>local("check", (step, input) -> {}))
                .then(SagaStep.<String>local("write", (step, input) -> execute(step.connection(), sql)));
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    @Test
    void participantTurnsWaitingActionsAway_servesOtherSteps_andGivesARepeatTheFirstRefusal() {
        GuardedSagaParticipant.Action<String, Void> action = (step, request) -> {
            if (request.equals("slow")) {
                hanging.incrementAndGet();
                repaired.join();
                throw new RefusedException("no money");
            }
            return null;
        };
        try (GuardedSagaParticipant payments =
                GuardedSagaParticipant.irreversible(pool, TYPE, action).open()) {
            List<CompletableFuture<TryReply>> slow = IntStream.range(0, 100)
                    .mapToObj(i -> act(payments, "run-" + i, "slow"))
                    .toList();
            CompletableFuture<TryReply> repeat = act(payments, "run-0", "slow");

            assertThat(act(payments, "healthy", "quick")).succeedsWithin(SOON);
            assertThat(slow.get(99))
                    .failsWithin(SOON)
                    .withThrowableThat()
                    .withCauseInstanceOf(ParticipantBusyException.class);

            repaired.complete(true);
            assertThat(repeat).succeedsWithin(SOON).asString().contains("no money");
        }
        assertThat(hanging).hasValue(6);
    }

    private static CompletableFuture<TryReply> act(GuardedSagaParticipant payments, String run, String step) {
        SagaCall call = SagaCall.of(run, step, run, "checkout", "payments", Instant.now());
        return payments.act(call.withRequest(Payload.of(Codec.text().write(step))))
                .toCompletableFuture();
    }
}
