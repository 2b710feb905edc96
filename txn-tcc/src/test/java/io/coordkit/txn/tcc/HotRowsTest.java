package io.coordkit.txn.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.server.MariaDbServer;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jdbi.v3.core.Jdbi;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * All calls to a participant change the same two rows, half of them in the opposite order, so nearly all of them
 * deadlock. Only the guard may notice.
 */
class HotRowsTest {
    private static final int CLIENTS = 16;
    private static final int CALLS = TestSize.of(300, 2_000);
    /** How long the participant retries a call that deadlocks. */
    private static final Duration RETRY_TIME = Duration.ofSeconds(10);

    /** How often each gid was run. */
    private final ConcurrentMap<String, Integer> runs = new ConcurrentHashMap<>();

    private MariaDbServer server;
    private HikariDataSource pool;

    @BeforeEach
    void start() {
        server = MariaDbServer.start();
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(server.createDatabase("hot"));
        config.setMaximumPoolSize(20);
        pool = new HikariDataSource(config);
        Jdbi.create(pool).useHandle(handle -> {
            handle.execute("CREATE TABLE hot (id INT NOT NULL PRIMARY KEY, tries INT NOT NULL)");
            handle.execute("INSERT INTO hot VALUES (0, 0), (1, 0)");
        });
    }

    @AfterEach
    void stop() {
        pool.close();
        server.close();
    }

    /** Counts each try in both rows. */
    private final class Hot implements TccSteps<String, Void> {
        @Override
        public @Nullable Void onTry(StepContext step, String payload) {
            runs.merge(step.gid(), 1, Integer::sum);
            int first = step.gid().hashCode() & 1;
            for (int id : new int[] {first, 1 - first}) {
                step.handle().execute("UPDATE hot SET tries = tries + 1 WHERE id = ?", id);
            }
            return null;
        }

        @Override
        public void onConfirm(StepContext step, String payload, @Nullable Void none) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void onCancel(StepContext step, String payload, @Nullable Void none) {
            throw new UnsupportedOperationException();
        }
    }

    /**
     * Calls the participant like a coordinator, which retries a call after the participant was busy. The participant
     * may only give up after 10 s of contention. That happens on a very slow machine.
     */
    private static BranchReply reply(GuardedParticipant guarded, BranchCall call) throws Exception {
        while (true) {
            long began = System.nanoTime();
            try {
                return guarded.call(call).toCompletableFuture().get(2, TimeUnit.MINUTES);
            } catch (ExecutionException e) {
                Duration took = Duration.ofNanos(System.nanoTime() - began);
                if (!(e.getCause() instanceof ParticipantBusyException) || took.compareTo(RETRY_TIME) < 0) {
                    throw e;
                }
            }
        }
    }

    @Test
    void twoRowsInBothOrders_byAll() throws Exception {
        AtomicInteger number = new AtomicInteger();
        AtomicLong longest = new AtomicLong();
        TxnOrigin origin =
                new TxnOrigin("home", "coordinator/1", 1, Instant.now().plus(Duration.ofHours(1)));
        try (GuardedParticipant guarded = GuardedParticipant.on(
                        pool, ParticipantType.of("participant", Codec.text()), new Hot())
                .threads(CLIENTS)
                .asksNobody()
                .open()) {
            List<Callable<Integer>> clients = new ArrayList<>();
            for (int client = 0; client < CLIENTS; client++) {
                clients.add(() -> {
                    for (int i = number.incrementAndGet(); i <= CALLS; i = number.incrementAndGet()) {
                        long began = System.nanoTime();
                        BranchCall call = new BranchCall(
                                "hot-" + i, "1", "hot", Operation.TRY, 1, origin, Payload.of(new byte[0]), "");
                        assertThat(reply(guarded, call)).isEqualTo(new BranchReply.Done());
                        longest.accumulateAndGet(System.nanoTime() - began, Math::max);
                    }
                    return 0;
                });
            }
            Crowd.run(clients);
        }
        System.out.printf(
                "Two hot rows: %d calls by %d clients took %d runs, at most %d for one, the slowest %d ms%n",
                CALLS,
                CLIENTS,
                runs.values().stream().mapToInt(Integer::intValue).sum(),
                Collections.max(runs.values()),
                longest.get() / 1_000_000);
        List<Integer> counts = Jdbi.create(pool)
                .withHandle(handle -> handle.createQuery("SELECT tries FROM hot")
                        .mapTo(Integer.class)
                        .list());
        assertThat(counts).containsExactly(CALLS, CALLS);
    }
}
