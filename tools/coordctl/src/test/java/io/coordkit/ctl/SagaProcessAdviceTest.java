package io.coordkit.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.sql.Statements;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaState;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TryReply;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The advice for sagas whose process or participant dies, is busy, or is missing. Their counts are prepared. */
@Tag("extended")
class SagaProcessAdviceTest extends SagaOperator {
    SagaProcessAdviceTest() throws SQLException {}

    /** Turns actions away while it is busy. */
    private record Crowded(SagaEndpoint real, AtomicBoolean isBusy) implements SagaEndpoint {
        @Override
        public CompletionStage<TryReply> act(SagaCall call) {
            return isBusy.get()
                    ? CompletableFuture.failedStage(new ParticipantBusyException("no capacity", null))
                    : real.act(call);
        }

        @Override
        public CompletionStage<BranchReply> compensate(SagaCall call) {
            return real.compensate(call);
        }

        @Override
        public CompletionStage<BranchReply> forget(String participant, List<String> runs) {
            return real.forget(participant, runs);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void stepThatKillsItsProcess_isRetriedOrDoneByHand(boolean isRepaired) throws SQLException {
        startPrepared(order.step(booking(false)), "UPDATE coordkit_saga SET steps = 'book:LSd5:'");
        assertThat(awaitListed()).contains("5 processes have died");
        finish(isRepaired);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void stepThatKillsItsParticipant_isRetriedOrDoneByHand(boolean isRepaired) throws SQLException {
        startPrepared(order.step(booking(true)), "UPDATE coordkit_saga SET attempts = 1", """
                INSERT INTO coordkit_saga_guard (run_id, step, participant, saga_id, saga_name, state, seen, created_ms)
                SELECT run_id, CONCAT('act ', LEFT(SHA2('book', 256), 32)), 'ledger', '-', '-', 3, 4, started_ms
                FROM coordkit_saga""");
        assertThat(awaitListed()).contains("kills the participant's process");
        finish(isRepaired);
    }

    @Test
    void participantThatStaysBusy_isRetried() throws SQLException {
        AtomicBoolean isBusy = new AtomicBoolean(true);
        sagas.close();
        sagas = open(new Crowded(ledger, isBusy));
        startPrepared(order.step(booking(true)), "UPDATE coordkit_saga SET steps = 'book:RSb999:ledger'");
        assertThat(awaitListed()).contains("'ledger' is busy");
        isBusy.set(false);
        finish(true);
    }

    @Test
    void missingVersion_isNamed_andEndsWhenAProcessRegistersIt() {
        Saga<String> first = order.step(charge()).step(booking(false));
        inTheMiddle = "SELECT missing";
        start(first);
        awaitListed();
        sagas.close();
        assertThat(ctl("doctor").out()).doesNotContain("cannot continue");
        inTheMiddle = "DO 0";
        sagas = open(ledger).register(Saga.named("order", 2, Codec.text()).pivot(refuse));
        assertThat(advice("first")).contains("No running process");
        follow(WHAT);

        String cause = "No running process has registered version 1 of 'order' with the steps step(outside 'charge'),"
                + " step(local 'book')";
        for (String command : List.of("saga show o", "saga versions", "doctor")) {
            assertThat(ctl(command).out().replaceAll("\\s+", " "))
                    .as(command)
                    .contains(
                            cause, "Start a process that registers exactly these steps", "#no-process-can-run-a-saga");
        }
        sagas.register(first);
        awaitEnd(SagaState.COMPLETED);
        assertThat(ctl("saga versions").out()).doesNotContain("order");
        assertThat(ctl("doctor").out()).doesNotContain("cannot continue");
        assertThat(provider.paid).hasValue(15);
        assertThat(booked()).isEqualTo(10);
    }

    @Test
    void sleepingSagaOfAStoppedService_passesAStrictDoctor_untilItIsStuck() throws SQLException {
        SagaStep<String, Void> sleep = SagaStep.sleep("wait", DAY);
        start(order.step(sleep));
        TxnShop.await("the sleep", () -> show().waitsFor().isPresent());
        sagas.close();
        doctor().exits(ExitCode.DONE);

        sagas = open(ledger)
                .register(Saga.named("other-service", 1, Codec.text()).step(sleep));
        doctor().exits(ExitCode.DONE).has("ok", "definitions", "version 1 of 'order'");

        byHand("UPDATE coordkit_saga SET due_ms = due_ms - " + DAY.toMillis());
        doctor().exits(ExitCode.FAILED).has("warning", "definitions", "cannot continue");
        byHand("UPDATE coordkit_saga SET due_ms = due_ms + " + DAY.toMillis());

        Saga<String> next = Saga.named("order", 2, Codec.text()).step(sleep);
        assertThat(sagas.register(next).start(next, "p", "").isNew()).isTrue();
        doctor().exits(ExitCode.FAILED).has("warning", "definitions", "cannot continue", "version 1 of 'order'");
    }

    private DoctorRun doctor() {
        String url = pool.getJdbcUrl() + "&sessionVariables=wait_timeout=300";
        return DoctorRun.of(Map.of("coordkit.sagas.database", url), "--strict");
    }

    /** The statements commit together with the start, so they come before any call. */
    private void startPrepared(Saga<String> saga, String... statements) throws SQLException {
        sagas.register(saga);
        try (Connection connection = pool.getConnection()) {
            connection.setAutoCommit(false);
            assertThat(sagas.start(connection, saga, "o", "").isNew()).isTrue();
            for (String statement : statements) {
                Statements.on(connection).execute(statement);
            }
            connection.commit();
        }
    }

    private void finish(boolean isRepaired) throws SQLException {
        assertThat(booked()).isZero();
        if (isRepaired) {
            follow(WHAT);
        } else {
            follow("if that cannot help");
            byHand("INSERT INTO booked VALUES (10)");
            follow(TOOK_EFFECT);
        }
        awaitEnd(SagaState.COMPLETED);
        assertThat(booked()).isEqualTo(10);
    }
}
