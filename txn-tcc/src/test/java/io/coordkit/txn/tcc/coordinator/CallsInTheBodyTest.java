package io.coordkit.txn.tcc.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.coordkit.testkit.Patiently;
import io.coordkit.txn.AbortCause;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.Tcc.TccBody;
import io.coordkit.txn.Tcc.TccCall;
import io.coordkit.txn.TccTransaction;
import io.coordkit.txn.TryFailedException;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.TccCoordinator;
import io.coordkit.txn.tcc.TccSteps;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.h2.jdbcx.JdbcDataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tries inside the body, with a real guard, in the cases that the contract leaves to the coordinator. */
class CallsInTheBodyTest {
    private static final ParticipantType<String, String> STOCK =
            ParticipantType.of("stock", Codec.text(), Codec.text());
    private static final ParticipantType<String, Void> PLAIN = ParticipantType.of("plain", Codec.text());
    private static final Duration LONG = Duration.ofMinutes(1);

    private final List<String> steps = new CopyOnWriteArrayList<>();
    private final JdbcDataSource database = database();
    private final TxnLog log = SqlTxnLog.using(database);
    private final GuardedParticipant stock = GuardedParticipant.on(
                    database,
                    STOCK,
                    TccSteps.of(
                            (step, request) -> reserve(request),
                            (step, request, result) -> steps.add("confirm " + result),
                            (step, request, result) -> steps.add("cancel " + result)))
            .asksNobody()
            .open();
    private final GuardedParticipant plain = GuardedParticipant.on(
                    database,
                    PLAIN,
                    TccSteps.of(
                            (step, request) -> {
                                steps.add("plain try");
                                return null;
                            },
                            (step, request, none) -> {},
                            (step, request, none) -> {}))
            .asksNobody()
            .open();
    private final Tcc tcc = TccCoordinator.builder()
            .log(log)
            .lease(LONG)
            .participant("stock", stock)
            .participant("plain", plain)
            .participant("silent", call -> new CompletableFuture<>())
            .open();

    private static JdbcDataSource database() {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        return database;
    }

    private @Nullable String reserve(String request) {
        if (request.equals("refuse")) {
            throw new RefusedException("sold-out", "nothing is left");
        }
        return request.equals("null") ? null : request + "!";
    }

    @AfterEach
    void close() {
        tcc.close();
        stock.close();
        plain.close();
        log.close();
    }

    private TccCall begin() {
        return tcc.begin("gid").timeout(LONG).awaitPhase2(LONG);
    }

    private <T> AbortCause causeOfAbort(TccBody<T> body) throws InterruptedException {
        assertThat(begin().run(body)).isInstanceOf(Outcome.Aborted.class);
        return tcc.abortCause("gid").orElseThrow();
    }

    @Test
    void refusal_keepsItsBusinessCode() throws Exception {
        assertThat(causeOfAbort(tx -> tx.call(STOCK, "a") + tx.call(STOCK, "refuse")))
                .isEqualTo(new AbortCause(AbortCode.REFUSED, "stock", "sold-out"));
        assertThat(steps).containsExactly("cancel a!");
    }

    @Test
    void ownExceptionForARefusal_reachesTheCaller() {
        assertThatThrownBy(() -> begin().run(tx -> {
                    throw new UnsupportedOperationException(catchThrowable(() -> tx.call(STOCK, "refuse")));
                }))
                .isInstanceOf(UnsupportedOperationException.class)
                .hasCauseInstanceOf(TryFailedException.class);
        assertThat(tcc.abortCause("gid").orElseThrow().code()).isEqualTo(AbortCode.REFUSED);
    }

    @Test
    void caughtMistakeInACall_stillEndsTheRun() {
        assertThatThrownBy(() -> begin().run(tx -> {
                    tx.call(STOCK, "a");
                    return catchThrowable(() -> tx.call(ParticipantType.of("unknown", Codec.text()), "b"));
                }))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("unknown");
        assertThat(steps).containsExactly("cancel a!");
    }

    @Test
    void caughtErrorOfACodec_stillEndsTheRun() {
        Codec<String> broken = Codec.of(Codec.text()::write, bytes -> {
            throw new LinkageError("a class is missing");
        });

        assertThatThrownBy(() -> begin().run(tx ->
                        catchThrowable(() -> tx.call(ParticipantType.of("stock", Codec.text(), broken), "a"))))
                .hasCauseInstanceOf(LinkageError.class);
        assertThat(steps).containsExactly("cancel a!");
    }

    @Test
    void errorInTheBody_cancels_andIsThrown() {
        assertThatThrownBy(() -> begin().run(tx -> {
                    throw new LinkageError(tx.call(STOCK, "a"));
                }))
                .isInstanceOf(LinkageError.class);
        assertThat(steps).containsExactly("cancel a!");
    }

    @Test
    void joinedBodyThatFailsAfterACall_abortsTheOuterTransaction() {
        assertThatThrownBy(() -> begin().run(tx ->
                        catchThrowable(() -> tcc.begin("inner").run(inner -> {
                            throw new IllegalStateException(inner.call(STOCK, "a"));
                        }))))
                .hasMessageContainingAll("'gid'", "'inner'");
        assertThat(steps).containsExactly("cancel a!");
    }

    @Test
    void participantWithoutResults_canBeCalled_butNotForAResult() throws Exception {
        assertThat(causeOfAbort(tx -> tx.call(ParticipantType.of("plain", Codec.text(), Codec.text()), "a")))
                .isEqualTo(new AbortCause(AbortCode.PROTOCOL_ERROR, "plain", ""));
        assertThat(steps).isEmpty();

        assertThat(tcc.begin("other")
                        .timeout(LONG)
                        .run(tx -> {
                            tx.call(PLAIN, "a");
                            return List.copyOf(steps);
                        })
                        .orElseThrow())
                .containsExactly("plain try");
    }

    @Test
    void tryThatReturnsNull_isRefused() throws Exception {
        assertThat(causeOfAbort(tx -> tx.call(STOCK, "null")).code()).isEqualTo(AbortCode.PROTOCOL_ERROR);
        assertThat(steps).isEmpty();
    }

    @Test
    void resultThatCannotBeRead_aborts() throws Exception {
        Codec<String> other = Codec.of(Codec.text()::write, bytes -> {
            throw new IOException("another format");
        });

        assertThat(causeOfAbort(tx -> tx.call(ParticipantType.of("stock", Codec.text(), other), "a")))
                .isEqualTo(new AbortCause(AbortCode.PROTOCOL_ERROR, "stock", ""));
        assertThat(steps).containsExactly("cancel a!");
    }

    @Test
    void timeout_beginsAtTheFirstCall_andEndsTheWait() throws Exception {
        Duration timeout = Duration.ofMillis(200);
        AtomicReference<Duration> waited = new AtomicReference<>();

        Outcome<Throwable> outcome = begin().timeout(timeout)
                .awaitPhase2(Duration.ofMillis(1))
                .run(tx -> {
                    LockSupport.parkNanos(timeout.toNanos());
                    long began = System.nanoTime();
                    Throwable failure = catchThrowable(() -> tx.call(ParticipantType.of("silent", Codec.text()), "a"));
                    waited.set(Duration.ofNanos(System.nanoTime() - began));
                    return failure;
                });

        assertThat(outcome).isInstanceOf(Outcome.Aborted.class);
        assertThat(waited.get()).isGreaterThanOrEqualTo(timeout);
    }

    @Test
    void interrupt_aborts_andIsReportedOnce() {
        assertThatThrownBy(() -> begin().run(tx -> {
                    tx.call(STOCK, "a");
                    Thread.currentThread().interrupt();
                    return tx.call(ParticipantType.of("silent", Codec.text()), "b");
                }))
                .isInstanceOf(InterruptedException.class);
        assertThat(Thread.interrupted()).isFalse();
        assertThat(tcc.abortCause("gid").orElseThrow().code()).isEqualTo(AbortCode.INTERRUPTED);
        Patiently.await("the cancel", LONG, () -> steps.contains("cancel a!"));
    }

    @Test
    void closeDuringTheBody_waitsForTheAbort() throws Exception {
        Thread closer = new Thread(tcc::close);

        Outcome<String> outcome = tcc.begin("gid").timeout(LONG).run(tx -> {
            tx.call(STOCK, "a");
            closer.start();
            Patiently.await("close waits", LONG, () -> closer.getState() == Thread.State.TIMED_WAITING);
            return tx.call(STOCK, "b");
        });

        closer.join();
        assertThat(outcome).isEqualTo(new Outcome.Aborted<>("gid", "the coordinator was closed"));
    }

    @Test
    void localWork_getsTheValueOfTheCalls() throws Exception {
        Outcome<String> outcome =
                begin().run(tx -> tx.call(STOCK, "a"), (connection, value) -> steps.add("work " + value));

        assertThat(outcome.orElseThrow()).isEqualTo("a!");
        assertThat(steps).containsExactly("work a!", "confirm a!");
    }

    @Test
    void callAfterTheBody_isRefused() throws Exception {
        TccTransaction escaped = begin().run(tx -> tx).orElseThrow();

        assertThatThrownBy(() -> escaped.call(STOCK, "a")).isInstanceOf(IllegalStateException.class);
    }
}
