package io.coordkit.product.stores;

import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static io.coordkit.product.fixtures.Bookshop.PACKER;
import static io.coordkit.product.fixtures.Bookshop.STOCK;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.internal.sql.Statements;
import io.coordkit.product.fixtures.Bookshop;
import io.coordkit.product.fixtures.Database;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.SagaSignal;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.SignalOutcome;
import io.coordkit.txn.Codec;
import io.coordkit.txn.LocalWork;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.saga.GuardedSagaParticipant;
import io.coordkit.txn.tcc.TccSteps;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * At REPEATABLE READ, the first plain read fixes what all later ones see. If Coordkit made that read, code that then waits
 * for a row lock would miss the writes of the lock's previous holder.
 */
abstract class SnapshotCases {
    private static final SagaSignal<String> PAID = SagaSignal.named("paid", Codec.text());
    private static final Saga<String> WAITING = Saga.named("payment", 1, Codec.text())
            .step(SagaStep.<String, String>signal(PAID, Duration.ofHours(1), (step, text, paid) -> {}));

    private final Bookshop shop;

    /** By place, whether the application's first read has seen a commit from just before it. */
    private final Map<String, Boolean> isFresh = new ConcurrentHashMap<>();

    SnapshotCases(String url) {
        shop = new Bookshop(url);
        shop.pool.setMaximumPoolSize(12);
    }

    @AfterEach
    void close() {
        shop.close();
    }

    private String read(String place, Connection connection) throws SQLException {
        String latest = UUID.randomUUID().toString();
        Database.execute(shop.pool, "INSERT INTO effect VALUES ('" + latest + "')");
        boolean sees = Statements.on(connection)
                .first(row -> true, "SELECT 1 FROM effect WHERE what = ?", latest)
                .isPresent();
        isFresh.merge(place, sees, Boolean::logicalAnd);
        return place;
    }

    private void assertFresh(String... places) {
        assertThat(isFresh).containsOnlyKeys(places).doesNotContainValue(false);
    }

    private void afterCall(String place, LocalWork<String> call) throws Exception {
        afterCall(shop.pool, place, call);
    }

    private void afterCall(DataSource pool, String place, LocalWork<String> call) throws Exception {
        try (Connection connection = pool.getConnection()) {
            connection.setAutoCommit(false);
            call.run(connection, place);
            read(place, connection);
            connection.commit();
        }
    }

    @Test
    void stepsAndLocalWork_startTheirSnapshotThemselves() throws Exception {
        TccSteps<String, String> steps = TccSteps.of(
                (step, in) -> read("try", step.connection()),
                (step, in, out) -> read("confirm", step.connection()),
                (step, in, out) -> read("cancel", step.connection()));
        Saga<String> saga = Saga.named("order", 1, Codec.text())
                .step(SagaStep.<String>local(
                        "local",
                        (step, in) -> read("action", step.connection()),
                        (step, in) -> read("undo", step.connection())))
                .step(SagaStep.<String, String, String>remote("remote", PACKER, (step, in) -> in))
                .step(SagaStep.<String>local(
                        "refuse",
                        (step, in) -> {
                            throw new RefusedException("no");
                        },
                        (step, in) -> {}));
        try (Coordkit kit = Coordkit.on(shop.pool)
                .participant(STOCK, steps)
                .participant(
                        PACKER,
                        GuardedSagaParticipant.<String, String>steps(
                                (step, in) -> read("guarded action", step.connection()),
                                (step, in, out) -> read("guarded undo", step.connection())))
                .saga(saga)
                .open()) {
            kit.tcc()
                    .begin("sold")
                    .timeout(MAX_WAIT)
                    .run(tx -> tx.call(STOCK, "atlas"), (connection, value) -> read("local work", connection))
                    .orElseThrow();
            kit.tcc()
                    .begin("aborted")
                    .timeout(MAX_WAIT)
                    .run(tx -> tx.call(STOCK, "atlas") + kit.tcc().resolve("aborted"));
            kit.sagas().start(saga, "order-1", "atlas");
            kit.awaitIdle(MAX_WAIT);
        }
        assertFresh("try", "confirm", "cancel", "local work", "action", "undo", "guarded action", "guarded undo");
    }

    @Test
    void callsInTheCallersTransaction_startNoSnapshot_norDoTheirRepeats() throws Exception {
        Saga<String> saga = Saga.named("mail", 1, Codec.text()).then(SagaStep.<String>local("tell", (step, in) -> {}));
        try (Coordkit kit = Coordkit.on(shop.pool)
                .saga(saga)
                .destination("mail", message -> {})
                .open()) {
            for (int call = 0; call < 2; call++) {
                afterCall(
                        "send", (connection, text) -> kit.outbox().send(connection, "mail", "key", Codec.text(), text));
                afterCall("once", (connection, id) -> kit.inbox("mail").once(connection, id, same -> {}));
                afterCall("start", (connection, id) -> kit.sagas().start(connection, saga, id, "text"));
                kit.outbox().inTransaction(connection -> read("inTransaction", connection));
            }
        }
        assertFresh("send", "once", "start", "inTransaction");
    }

    @Test
    void aRepeatedStart_doesNotWaitForTheRunningStep() throws Exception {
        CompletableFuture<String> isRunning = new CompletableFuture<>();
        CompletableFuture<String> mayEnd = new CompletableFuture<>();
        Saga<String> saga = Saga.named("slow", 1, Codec.text()).then(SagaStep.<String>local("wait", (step, in) -> {
            isRunning.complete(in);
            mayEnd.join();
        }));
        try (Coordkit kit = Coordkit.on(shop.pool).saga(saga).open()) {
            kit.sagas().start(saga, "again", "text");
            assertThat(isRunning).succeedsWithin(MAX_WAIT);
            try {
                afterCall("again", (connection, id) -> {
                    Statements.on(connection).execute("SET innodb_lock_wait_timeout = 1");
                    kit.sagas().start(connection, saga, id, "text");
                });
            } finally {
                mayEnd.complete("");
            }
        }
        assertFresh("again");
    }

    /** With one connection, Coordkit has no second one for its reads. */
    @ParameterizedTest
    @ValueSource(ints = {12, 1})
    void signals_startNoSnapshot_whateverTheirOutcome(int connections) throws Exception {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(shop.pool.getJdbcUrl());
            pool.setMaximumPoolSize(connections);
            try (Coordkit kit = Coordkit.on(pool).saga(WAITING).open()) {
                Sagas sagas = kit.sagas();
                sagas.start(WAITING, "order", "text");
                Map<String, SignalOutcome> outcomes = new HashMap<>();
                for (String place : List.of("first", "repeat", "unknown", "started-here")) {
                    afterCall(pool, place, (connection, id) -> {
                        if (place.equals("started-here")) {
                            sagas.start(connection, WAITING, id, "text");
                        }
                        String saga = place.equals("first") || place.equals("repeat") ? "order" : id;
                        outcomes.put(place, sagas.signal(connection, saga, PAID, "5"));
                    });
                }
                assertThat(outcomes)
                        .containsEntry("first", SignalOutcome.ACCEPTED)
                        .containsEntry("repeat", SignalOutcome.REPEATED)
                        .containsEntry("unknown", SignalOutcome.NO_SUCH_SAGA)
                        .containsEntry("started-here", SignalOutcome.ACCEPTED);
            }
        }
        assertFresh("first", "repeat", "unknown", "started-here");
    }

    @Test
    void aSignalForAnUnknownSaga_doesNotBlockItsStart() throws Exception {
        try (Coordkit kit = Coordkit.on(shop.pool).saga(WAITING).open()) {
            Sagas sagas = kit.sagas();
            afterCall("unknown", (connection, id) -> {
                assertThat(sagas.signal(connection, id, PAID, "5")).isEqualTo(SignalOutcome.NO_SUCH_SAGA);
                assertThat(sagas.start(WAITING, id, "text").isNew()).isTrue();
            });
        }
    }

    @Test
    void aCancel_startsNoSnapshot_alsoIfTheRowIsLocked() throws Exception {
        try (Coordkit kit = Coordkit.on(shop.pool).saga(WAITING).open();
                Connection other = shop.pool.getConnection()) {
            SagaRun run = kit.sagas().start(WAITING, "order", "text");
            afterCall(
                    "free",
                    (connection, why) -> assertThat(run.cancel(connection, why)).isTrue());
            run.await(MAX_WAIT);
            other.setAutoCommit(false);
            Statements.on(other).execute("SELECT id FROM coordkit_saga FOR UPDATE");
            afterCall(
                    "locked",
                    (connection, why) -> assertThat(run.cancel(connection, why)).isFalse());
            other.rollback();
        }
        assertFresh("free", "locked");
    }
}
