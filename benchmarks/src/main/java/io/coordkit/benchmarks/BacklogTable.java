package io.coordkit.benchmarks;

import io.coordkit.testkit.server.SqlServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;

/**
 * Compares an outbox that has a million waiting messages with one that has no backlog. Each side has a server of its own,
 * which is paused outside the side's turn. So the server's work in the background does not slow the other side.
 */
final class BacklogTable {
    private static final long ROWS = Long.getLong("rows", 1_000_000);
    private static final int DELIVERIES = (int) Math.min(1_500, ROWS / 100);
    private static final Duration ROUND = Rounds.scaled(Duration.ofMillis(400));
    private static final Duration WARM_UP = Rounds.scaled(Duration.ofSeconds(3));

    private final RateTable table = new RateTable("messages per second, backlog of " + ROWS);
    private final SqlServer fullServer;
    private final SqlServer emptyServer;

    private BacklogTable(SqlServer fullServer, SqlServer emptyServer) {
        this.fullServer = fullServer;
        this.emptyServer = emptyServer;
    }

    /** Takes two minutes. */
    static RateTable measure() throws Exception {
        try (SqlServer fullServer = Database.POSTGRESQL.start();
                SqlServer emptyServer = Database.POSTGRESQL.start()) {
            BacklogTable benchmark = new BacklogTable(fullServer, emptyServer);
            benchmark.measure("without keys", false);
            benchmark.measure("with keys", true);
            return benchmark.table;
        }
    }

    private void measure(String row, boolean hasKeys) throws Exception {
        String database = row.replace(' ', '_');
        try (Bank fullBank = Bank.create(fullServer.createDatabase(database));
                Bank emptyBank = Bank.create(emptyServer.createDatabase(database))) {
            Backlog full = new Backlog(fullBank, hasKeys);
            Backlog empty = new Backlog(emptyBank, hasKeys);
            double _ = full.sendBeside(WARM_UP) + empty.sendBeside(WARM_UP);
            full.add(ROWS);
            compare(row + ", delivering the backlog", () -> full.deliver(DELIVERIES), () -> {
                empty.add(DELIVERIES);
                return empty.deliver(DELIVERIES);
            });
            empty.add(DELIVERIES);
            table.note(String.format(
                    Locale.ROOT,
                    "Heap %s: %.1f MB with the backlog, %.1f MB without",
                    row,
                    full.heapAfter(DELIVERIES) / 1e6,
                    empty.heapAfter(DELIVERIES) / 1e6));
            compare(row + ", its destination is down", () -> full.sendBeside(ROUND), () -> empty.sendBeside(ROUND));
            full.check();
            empty.check();
            fullBank.execute("DROP TABLE coordkit_outbox"); // or its vacuum would slow the next rows
        }
    }

    private void compare(String row, Callable<Double> full, Callable<Double> empty) throws Exception {
        List<Double> onFull = new ArrayList<>();
        List<Double> onEmpty = new ArrayList<>();
        for (int round = 0; round < Rounds.ROUNDS; round++) {
            onFull.add(whilePaused(emptyServer, full));
            onEmpty.add(whilePaused(fullServer, empty));
        }
        table.add(row, Map.of(RateTable.COORDKIT, onFull, "no backlog", onEmpty));
    }

    private static double whilePaused(SqlServer other, Callable<Double> turn) throws Exception {
        other.pause();
        try {
            return turn.call();
        } finally {
            other.resume();
        }
    }
}
