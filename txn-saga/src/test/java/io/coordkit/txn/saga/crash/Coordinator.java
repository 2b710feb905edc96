package io.coordkit.txn.saga.crash;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaRun;
import io.coordkit.saga.Sagas;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.core.RetrySchedule;
import io.coordkit.txn.http.HttpEndpoints;
import io.coordkit.txn.saga.SqlSagas;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The service that runs the sagas, and has their local steps. */
final class Coordinator implements AutoCloseable {
    /** More than the sagas of a round that stop with a connection in hand. */
    private static final int CONNECTIONS = 100;

    final Points points;
    private final HikariDataSource pool;
    private final WatchedCalls calls;
    private final Sagas sagas;
    private final List<Transfer> transfers;
    private final Map<String, Saga<String>> definitions = new HashMap<>();

    /**
     * @param arguments the folder of the points, the URLs of database, participant and external service, and the sagas
     */
    Coordinator(String... arguments) {
        Duration longest = Duration.ofMinutes(10);
        points = new Points("coordinator", Path.of(arguments[0]));
        pool = WatchedCommits.pool(arguments[1], CONNECTIONS, points);
        calls = new WatchedCalls(
                HttpEndpoints.sagaParticipant(
                        URI.create(arguments[2]), Participant.ACCESS, HttpClient.newHttpClient(), longest),
                points);
        sagas = Patiently.open(SqlSagas.builder(pool)
                .participant("bank", calls)
                .lease(Duration.ofSeconds(2))
                .pollInterval(Duration.ofMillis(300))
                .callTimeout(longest)
                .retry(RetrySchedule.DEFAULTS.withWaits(Duration.ofMillis(200), Duration.ofSeconds(2)))
                .maxAttempts(Integer.MAX_VALUE)
                .threads(CONNECTIONS - 10)
                .permits(CONNECTIONS)::open);
        transfers = Stream.of(arguments).skip(4).map(Transfer::of).toList();
        for (Transfer saga : transfers) {
            definitions.computeIfAbsent(
                    saga.definitionName(), name -> saga.definition(points, URI.create(arguments[3])));
        }
        sagas.register(definitions.values().toArray(Saga<?>[]::new));
    }

    /** Runs until the process is killed, or its parent has ended. */
    public static void main(String[] arguments) throws IOException {
        try (Coordinator coordinator = new Coordinator(arguments)) {
            coordinator.startAll();
            System.in.readAllBytes();
        }
    }

    /** A start that stops at its point gets a thread of its own. */
    void startAll() {
        for (Transfer saga : transfers) {
            if (saga.point().contains(".start.")) {
                new Thread(() -> start(saga)).start();
            } else {
                start(saga);
            }
        }
    }

    SagaRun start(Transfer saga) {
        Saga<String> definition = Objects.requireNonNull(definitions.get(saga.definitionName()));
        return Patiently.open(() -> sagas.start(definition, saga.id(), saga.id()));
    }

    @Override
    public void close() {
        points.release();
        sagas.close();
        calls.close();
        pool.close();
    }
}
