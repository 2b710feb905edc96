package io.coordkit.benchmarks;

import io.coordkit.outbox.Outbox;
import io.coordkit.saga.Sagas;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.txn.Codec;
import io.coordkit.txn.outbox.SqlOutbox;
import io.coordkit.txn.saga.SqlSagas;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.sql.DataSource;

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
    private static final Duration WARM_UP = Rounds.scaled(Duration.ofSeconds(24));

    /** DBOS runs some statements in {@code recv} before it waits. */
    private static final Duration BEFORE_SENDING = Duration.ofMillis(200);

    private final Map<String, CompletableFuture<Long>> steps = new ConcurrentHashMap<>();
    private final Map<String, Times> results = new LinkedHashMap<>();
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

    private record Way(String name, Receiver receiver, Sender sender) {}

    /** Milliseconds from the beginning of the sender's call. */
    private record Times(List<Double> untilReturn, List<Double> untilStep) {
        Times() {
            this(new ArrayList<>(), new ArrayList<>());
        }
    }

    /** The sender has registered the saga or workflow, and shares its pool. Takes two minutes. */
    static SignalTable inOneProcess() throws Exception {
        SignalTable table = new SignalTable();
        try (SqlServer server = Database.POSTGRESQL.start();
                Bank bank = Bank.create(server.createDatabase("bank"));
                Sagas sagas = SqlSagas.builder(bank.pool()).open();
                PaidWorkflow dbos = new PaidWorkflow(bank.pool(), bank.pool(), table::stepBegins)) {
            PaidSaga saga = new PaidSaga(sagas, table::stepBegins);
            List<Way> ways = List.of(
                    new Way("Coordkit, signal(connection)", saga, inTransaction(bank.pool(), sagas)),
                    new Way("Coordkit, signal", saga, through(sagas)),
                    new Way("DBOS, send", dbos, dbos::send));
            table.warmUp(bank, ways, WARM_UP);
            table.record(bank, ways, SIGNALS);
            bank.checkBalances(table.signals);
        }
        return table;
    }

    /** Another process sends signals and messages to 1 receiver, and then to 16. Takes a minute. */
    static SignalTable withReceivers() throws Exception {
        SignalTable table = new SignalTable();
        try (SqlServer server = Database.POSTGRESQL.start()) {
            for (int receivers : List.of(1, 16)) {
                String url = server.createDatabase("bank_" + receivers);
                try (Bank bank = Bank.create(url, 1);
                        DefaultPools pools = new DefaultPools(url)) {
                    table.signals = 0;
                    List<Way> ways = table.waysTo(receivers, pools);
                    table.warmUp(bank, ways, WARM_UP.dividedBy(receivers == 1 ? 2 : 8));
                    table.record(bank, ways, SIGNALS / 5);
                    bank.checkBalances(table.signals);
                }
            }
        }
        return table;
    }

    private List<Way> waysTo(int receivers, DefaultPools pools) {
        List<PaidSaga> sagas = new ArrayList<>();
        for (int i = 0; i < receivers; i++) {
            DataSource pool = pools.open();
            sagas.add(new PaidSaga(sagasOn(pool, pools), this::stepBegins));
            outboxOn(pool, pools).deliverTo("mail", message -> stepBegins(message.read(Codec.text())));
        }
        DataSource pool = pools.open();
        Sagas sender = sagasOn(pool, pools);
        Outbox outbox = outboxOn(pool, pools);
        Sender ofMessages = id -> outbox.inTransaction(connection -> {
            Bank.update(connection, Bank.CREDIT, Bank.anyAccount());
            return outbox.send(connection, "mail", null, Codec.text(), id);
        });
        return List.of(
                new Way("signal, to " + receivers, sagas.get(0), through(sender)),
                new Way("signal(connection), to " + receivers, sagas.get(0), inTransaction(pool, sender)),
                new Way("message, to " + receivers, new Mailbox(), ofMessages));
    }

    /** A destination needs no start, and its call is the end. */
    private static final class Mailbox implements Receiver {
        @Override
        public void start(String id) {}

        @Override
        public void awaitWaiting(String id) {}

        @Override
        public void awaitEnd(String id) {}
    }

    private static Sagas sagasOn(DataSource pool, DefaultPools pools) {
        Sagas sagas = SqlSagas.builder(pool).open();
        pools.closeFirst(sagas::close);
        return sagas;
    }

    private static Outbox outboxOn(DataSource pool, DefaultPools pools) {
        Outbox outbox = SqlOutbox.builder(pool).open();
        pools.closeFirst(outbox::close);
        return outbox;
    }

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
                Way ours = new Way("Coordkit", new PaidSaga(sagas, table::stepBegins), through(unregistered));
                Way peers = new Way("DBOS", dbos, dbos::sendByClient);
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

    private void record(Bank bank, List<Way> ways, int count) throws Exception {
        for (int round = 0; round < Rounds.ROUNDS; round++) {
            for (Way way : ways) {
                run(bank, way, count, MEAN_PAUSE, results.computeIfAbsent(way.name(), name -> new Times()));
            }
        }
    }

    private static Sender inTransaction(DataSource pool, Sagas sagas) {
        return id -> Bank.commit(pool, connection -> sagas.signal(connection, id, PaidSaga.PAID, PaidSaga.PAYMENT));
    }

    private double median(Bank bank, Way way, int count) throws Exception {
        Times times = new Times();
        run(bank, way, count, MEAN_PAUSE, times);
        return Rounds.median(times.untilStep());
    }

    private static Sender through(Sagas sagas) {
        return id -> sagas.signal(id, PaidSaga.PAID, PaidSaga.PAYMENT);
    }

    private void warmUp(Bank bank, List<Way> ways, Duration total) throws Exception {
        for (long end = System.nanoTime() + total.toNanos(); System.nanoTime() - end < 0; ) {
            for (Way way : ways) {
                run(bank, way, SIGNALS, Duration.ZERO, new Times());
            }
        }
    }

    /** @param meanPause zero for a warm-up without any pauses */
    private void run(Bank bank, Way way, int count, Duration meanPause, Times times) throws Exception {
        List<String> ids = Stream.generate(bank::newGid).limit(count).toList();
        ids.forEach(way.receiver()::start);
        ids.forEach(way.receiver()::awaitWaiting);
        TimeUnit.NANOSECONDS.sleep(meanPause.isZero() ? 0 : BEFORE_SENDING.toNanos());
        List<CompletableFuture<Double>> delays = new ArrayList<>();
        for (String id : ids) {
            CompletableFuture<Long> step = step(id);
            long begun = System.nanoTime();
            way.sender().send(id);
            times.untilReturn().add((System.nanoTime() - begun) / 1e6);
            delays.add(step.thenApply(reached -> (reached - begun) / 1e6));
            double factor = ThreadLocalRandom.current().nextDouble(0.25, 1.75);
            TimeUnit.NANOSECONDS.sleep((long) (factor * meanPause.toNanos()));
        }
        for (CompletableFuture<Double> delay : delays) {
            times.untilStep().add(delay.get(1, TimeUnit.MINUTES));
        }
        for (String id : ids) {
            way.receiver().awaitEnd(id);
        }
        steps.clear();
        signals += ids.size();
    }

    private CompletableFuture<Long> step(String id) {
        return steps.computeIfAbsent(id, same -> new CompletableFuture<>());
    }

    private void stepBegins(String id) {
        long now = System.nanoTime();
        step(id).complete(now);
    }

    void print() {
        System.out.printf(
                "%n%-44s %9s %9s %15s %8s%n",
                "ms from a signal to the next step", "median", "99 %", "sender's call", "signals");
        results.forEach((name, times) -> {
            List<Double> sorted = times.untilStep().stream().sorted().toList();
            System.out.printf(
                    Locale.ROOT,
                    "%-44s %9.2f %9.2f %15.2f %8d%n",
                    name,
                    Rounds.median(sorted),
                    sorted.get(sorted.size() * 99 / 100),
                    Rounds.median(times.untilReturn()),
                    sorted.size());
        });
    }
}
