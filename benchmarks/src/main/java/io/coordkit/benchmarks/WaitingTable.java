package io.coordkit.benchmarks;

import io.coordkit.observe.CoordObserver;
import io.coordkit.saga.SagaEvent;
import io.coordkit.testkit.server.SqlServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Compares a database in which a million sagas wait for a signal with one in which none waits. It measures the threads,
 * the heap, and the rate of other sagas.
 *
 * <p>Each side has a server of its own. Outside the side's turn, its server is paused and Coordkit is closed. An observer
 * makes Coordkit count the open sagas when it opens. So each turn with an observer shows the time of a count.
 */
final class WaitingTable {
    private static final long ROWS = Long.getLong("rows", 1_000_000);
    private static final int THREADS = 16;
    private static final Duration WARM_UP = Rounds.scaled(Duration.ofSeconds(10));

    /** As long as the interval of the polls, so that each turn has its share. */
    private static final Duration TURN = Rounds.scaled(Duration.ofSeconds(1));

    private static final Duration IDLE = Duration.ofMillis(2_500);

    private WaitingTable() {}

    private record Side(Bank bank, SqlServer other, List<Double> countMillis) {
        Side(Bank bank, SqlServer other) {
            this(bank, other, new ArrayList<>());
        }
    }

    /** Takes about two and a half minutes. */
    static RateTable measure(Database database) throws Exception {
        RateTable table = new RateTable("sagas per second, " + ROWS + " waiting");
        try (SqlServer fullServer = database.start();
                SqlServer emptyServer = database.start();
                Bank fullBank = Bank.create(fullServer.createDatabase("bank"));
                Bank emptyBank = Bank.create(emptyServer.createDatabase("bank"))) {
            WaitingSagas waiting = new WaitingSagas(database, fullBank, ROWS);
            waiting.write();
            Side full = new Side(fullBank, emptyServer);
            Side empty = new Side(emptyBank, fullServer);
            double _ = turn(full, false, WARM_UP) + turn(empty, false, WARM_UP);
            table.note("Idle with waiting sagas: " + idle(fullBank) + ". Without: " + idle(emptyBank));
            compare(table, database + ", no observer", false, full, empty);
            compare(table, database + ", while an observer counts", true, full, empty);
            table.note(String.format(
                    Locale.ROOT,
                    "A count under this load takes %.0f ms with waiting sagas, and %.0f ms without",
                    Rounds.median(full.countMillis()),
                    Rounds.median(empty.countMillis())));
            waiting.check();
            fullBank.checkBalances(2 * fullBank.transfers() + 1);
            emptyBank.checkBalances();
        }
        return table;
    }

    private static void compare(RateTable table, String row, boolean isObserved, Side full, Side empty)
            throws Exception {
        List<Double> onFull = new ArrayList<>();
        List<Double> onEmpty = new ArrayList<>();
        for (int round = 0; round < Rounds.ROUNDS; round++) {
            onFull.add(turn(full, isObserved, TURN));
            onEmpty.add(turn(empty, isObserved, TURN));
        }
        table.add(row, Map.of(RateTable.COORDKIT, onFull, "none waits", onEmpty));
    }

    private static double turn(Side side, boolean isObserved, Duration length) throws Exception {
        CompletableFuture<Long> counted = new CompletableFuture<>();
        CoordObserver observer = event -> {
            if (event instanceof SagaEvent.Counted) {
                counted.complete(System.nanoTime());
            }
        };
        side.other().pause();
        long begun = System.nanoTime();
        try (SagaTransfer coordkit = open(side.bank(), isObserved ? observer : CoordObserver.NONE)) {
            double rate = Rounds.run(THREADS, coordkit.workers(), length.toNanos());
            if (isObserved) {
                side.countMillis().add((counted.get(1, TimeUnit.MINUTES) - begun) / 1e6);
            }
            return rate;
        } finally {
            side.other().resume();
        }
    }

    /** Describes this JVM after Coordkit has polled the database for some time. */
    private static String idle(Bank bank) throws InterruptedException {
        SagaTransfer coordkit = open(bank, CoordObserver.NONE);
        try (coordkit) {
            TimeUnit.NANOSECONDS.sleep(IDLE.toNanos());
            long threads = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().startsWith("coordkit-"))
                    .count();
            return String.format(
                    Locale.ROOT, "%d threads of Coordkit, %.1f MB of heap", threads, HeldLocks.usedMemory() / 1e6);
        }
    }

    /** Both sides register the saga that waits, so that both poll for its timeouts and its signals. */
    private static SagaTransfer open(Bank bank, CoordObserver observer) {
        SagaTransfer coordkit = new SagaTransfer(bank, observer);
        var _ = new PaidSaga(coordkit.sagas(), id -> {});
        return coordkit;
    }
}
