package io.coordkit.benchmarks;

import io.coordkit.saga.Sagas;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.txn.saga.SqlSagas;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Compares the time from a signal to the next step in Coordkit and in DBOS Transact. Both have their defaults, and use
 * the same PostgreSQL database.
 *
 * <p>The sender does not wait for the step before it sends the next signal. Otherwise each signal would come just after
 * a scan.
 */
final class SignalTable {
    private static final int SIGNALS = 50;
    private static final Duration MEAN_PAUSE = Rounds.scaled(Duration.ofMillis(40));

    /** DBOS runs some statements in {@code recv} before it waits. */
    private static final Duration BEFORE_SENDING = Duration.ofMillis(200);

    private final Map<String, CompletableFuture<Long>> steps = new ConcurrentHashMap<>();
    private long signals;

    /** Runs sagas or workflows that wait for a signal. */
    interface Receiver {
        void start(String id);

        void awaitWaiting(String id);

        void awaitEnd(String id) throws InterruptedException, SQLException;
    }

    private interface Sender {
        void send(String id) throws SQLException;
    }

    private record Way(Receiver receiver, Sender sender) {}

    /** Compares the senders that reach the receiver only through the database. Each of the four has a pool of 10. */
    static Comparison fromAnotherProcess(Network network, Duration warmUp) throws Exception {
        SignalTable table = new SignalTable();
        try (SqlServer server = Database.POSTGRESQL.start()) {
            String url = network.createDatabase(server, "bank");
            try (Bank bank = Bank.create(url, 1);
                    DefaultPools pools = new DefaultPools(url);
                    PaidWorkflow dbos = new PaidWorkflow(pools.open(), pools.open(), table::stepBegins);
                    Sagas sagas = SqlSagas.builder(pools.open()).open();
                    Sagas unregistered = SqlSagas.builder(pools.open()).open()) {
                Way ours = new Way(
                        new PaidSaga(sagas, table::stepBegins),
                        id -> unregistered.signal(id, PaidSaga.PAID, PaidSaga.PAYMENT));
                Way peers = new Way(dbos, dbos::sendByClient);
                table.warmUp(bank, List.of(ours, peers), Rounds.scaled(warmUp));
                List<Double> ourMedians = new ArrayList<>();
                List<Double> peersMedians = new ArrayList<>();
                for (int round = 0; round < Rounds.ROUNDS; round++) {
                    ourMedians.add(table.median(bank, ours, SIGNALS / 4));
                    peersMedians.add(table.median(bank, peers, SIGNALS / 4));
                }
                bank.checkBalances(table.signals);
                return Comparison.ofTimes(ourMedians, peersMedians);
            }
        }
    }

    private double median(Bank bank, Way way, int count) throws Exception {
        return Rounds.median(run(bank, way, count, MEAN_PAUSE));
    }

    private void warmUp(Bank bank, List<Way> ways, Duration total) throws Exception {
        for (long end = System.nanoTime() + total.toNanos(); System.nanoTime() - end < 0; ) {
            for (Way way : ways) {
                var _ = run(bank, way, SIGNALS, Duration.ZERO);
            }
        }
    }

    /**
     * Returns the milliseconds from the beginning of each sender's call to the step.
     *
     * @param meanPause zero for a warm-up without any pauses
     */
    private List<Double> run(Bank bank, Way way, int count, Duration meanPause) throws Exception {
        List<String> ids = Stream.generate(bank::newGid).limit(count).toList();
        ids.forEach(way.receiver()::start);
        ids.forEach(way.receiver()::awaitWaiting);
        TimeUnit.NANOSECONDS.sleep(meanPause.isZero() ? 0 : BEFORE_SENDING.toNanos());
        List<CompletableFuture<Double>> delays = new ArrayList<>();
        for (String id : ids) {
            CompletableFuture<Long> step = step(id);
            long begun = System.nanoTime();
            way.sender().send(id);
            delays.add(step.thenApply(reached -> (reached - begun) / 1e6));
            double factor = ThreadLocalRandom.current().nextDouble(0.25, 1.75);
            TimeUnit.NANOSECONDS.sleep((long) (factor * meanPause.toNanos()));
        }
        List<Double> times = new ArrayList<>();
        for (CompletableFuture<Double> delay : delays) {
            times.add(delay.get(1, TimeUnit.MINUTES));
        }
        for (String id : ids) {
            way.receiver().awaitEnd(id);
        }
        steps.clear();
        signals += ids.size();
        return times;
    }

    private CompletableFuture<Long> step(String id) {
        return steps.computeIfAbsent(id, same -> new CompletableFuture<>());
    }

    private void stepBegins(String id) {
        long now = System.nanoTime();
        step(id).complete(now);
    }
}
