package io.coordkit.product.kit;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.product.fixtures.Database;
import io.coordkit.testkit.Crowd;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc.TccCall;
import io.coordkit.txn.tcc.TccSteps;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A TCC body draws a new order ID in each run, and a client retries its request with the same gid. */
@Tag("extended")
class StoredResultTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final String GID = "request-7f3a";
    private static final ParticipantType<String, Void> STOCK = ParticipantType.of("stock", Codec.text());

    private final AtomicInteger orderIds = new AtomicInteger();
    private final Queue<String> confirmed = new ConcurrentLinkedQueue<>();
    private volatile Runnable beforeConfirm =
            () -> LockSupport.parkNanos(Duration.ofMillis(200).toNanos());

    @SuppressWarnings("NullAway.Init") // a missing server must skip the test
    private DataSource database;

    @BeforeEach
    void createDatabase() throws SQLException {
        database = Database.POSTGRESQL.create();
    }

    private CoordkitSetup shop() {
        return Coordkit.on(database)
                .participant(
                        STOCK,
                        TccSteps.of(
                                (step, order) -> null,
                                (step, order, none) -> {
                                    beforeConfirm.run();
                                    confirmed.add(order);
                                },
                                (step, order, none) -> {}));
    }

    private static TccCall begin(Coordkit kit) {
        return kit.tcc().begin(GID).timeout(MAX_WAIT);
    }

    private String nextOrder() {
        return "order " + orderIds.incrementAndGet();
    }

    /** The request contains the order ID, so the participant refuses the try of a retry. */
    private Outcome<String> order(TccCall call, Callable<String> stored) throws InterruptedException {
        return call.runOrLoad(
                tx -> {
                    String order = nextOrder();
                    tx.call(STOCK, order);
                    return order;
                },
                stored);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void retry_loadsTheResult_whenTheConfirmHasRun(boolean logInFiles, @TempDir Path folder) throws Exception {
        CoordkitSetup setup =
                logInFiles ? shop().set("coordkit.tcc.log", folder.toUri().toString()) : shop();
        try (Coordkit kit = setup.open()) {
            Callable<String> stored = () -> "stored " + confirmed;

            assertThat(order(begin(kit), stored)).isEqualTo(new Outcome.Committed<>(GID, "order 1"));
            assertThat(order(begin(kit), stored)).isEqualTo(new Outcome.Committed<>(GID, "stored [order 1]"));
        }
    }

    /** Runs that begin in the same millisecond propose equal decisions. */
    @Test
    void concurrentRuns_allReturnTheOrderThatIsSaved() throws Exception {
        try (Coordkit kit = shop().open()) {
            Callable<String> run = () -> begin(kit)
                    .runOrLoad(
                            tx -> {
                                tx.enlist(STOCK, "book");
                                return nextOrder();
                            },
                            (connection, order) -> {
                                try (var insert = connection.createStatement()) {
                                    insert.execute("INSERT INTO orders VALUES ('" + order + "')");
                                }
                            },
                            this::savedOrder)
                    .orElseThrow();
            Database.execute(database, "CREATE TABLE orders (name VARCHAR(20))");

            List<String> told = Crowd.run(Collections.nCopies(8, run));

            assertThat(told).containsOnly(savedOrder());
        }
    }

    @Test
    void withOnlyLocalWork_onlyTheRetryLoads() throws Exception {
        try (Coordkit kit = shop().open()) {
            Callable<String> run = () -> begin(kit)
                    .runOrLoad(tx -> nextOrder(), (connection, order) -> {}, () -> "stored")
                    .orElseThrow();

            assertThat(List.of(run.call(), run.call())).containsExactly("order 1", "stored");
        }
    }

    private String savedOrder() {
        return Jdbi.create(database)
                .withHandle(db ->
                        db.select("SELECT name FROM orders").mapTo(String.class).one());
    }

    @Test
    void retry_isUnknown_ifLoadingFails() throws Exception {
        try (Coordkit kit = shop().open()) {
            SQLException failure = new SQLException("the table is gone");
            order(begin(kit), () -> "unused").orElseThrow();

            Outcome<String> retry = order(begin(kit), () -> {
                throw failure;
            });

            assertThat(retry)
                    .isInstanceOfSatisfying(
                            Outcome.Unknown.class,
                            unknown -> assertThat(unknown.cause())
                                    .hasMessageContaining("is committed")
                                    .hasCause(failure));
        }
    }

    @Test
    void retry_isUnknown_whileAConfirmHangs() throws Exception {
        CompletableFuture<Boolean> confirmGoesOn = new CompletableFuture<>();
        beforeConfirm = confirmGoesOn::join;
        try (Coordkit kit = shop().open()) {
            try {
                order(begin(kit).awaitPhase2(Duration.ZERO), () -> "unused").orElseThrow();

                Outcome<String> retry = order(begin(kit).timeout(Duration.ofMillis(100)), () -> "too early");

                assertThat(retry)
                        .isInstanceOfSatisfying(
                                Outcome.Unknown.class,
                                unknown -> assertThat(unknown.cause()).hasMessageContaining("not all its branches"));
            } finally {
                confirmGoesOn.complete(true);
            }
        }
    }

    @Test
    void setting_makesEveryCallWaitForRetriedConfirms() throws Exception {
        Runnable slowConfirm = beforeConfirm;
        beforeConfirm = () -> {
            beforeConfirm = slowConfirm;
            throw new IllegalStateException("the first confirm fails");
        };
        try (Coordkit kit = shop().set("coordkit.tcc.await-phase2", "1m").open()) {
            begin(kit).run(tx -> tx.call(STOCK, "book")).orElseThrow();

            assertThat(confirmed).containsExactly("book");
        }
    }
}
