package io.coordkit.benchmarks;

import io.coordkit.testkit.server.SqlServer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Compares the transfer on a log and a guard table with millions of rows with the transfer on new tables. The purge has
 * old rows to delete all the time.
 *
 * <p>Each side has a server of its own. Outside the side's turn, its server is paused and Coordkit is closed. So neither
 * the purge nor the server's work in the background slows the other side.
 */
final class FullTables {
    private static final long ROWS = Long.getLong("rows", 10_000_000);
    private static final int THREADS = 16;
    /** With this lease the coordinator purges every second, as the participants do. So each turn has its share. */
    private static final Duration LEASE = Duration.ofSeconds(3);

    private static final Duration UNTIL_FIRST_PURGE = Duration.ofMillis(900);
    private static final Duration TURN = Duration.ofSeconds(3);

    private FullTables() {}

    /** Takes about five minutes, and 10 GB of the disk. */
    static RateTable measure(Database database) throws Exception {
        return measure(database, Duration.ofSeconds(40), Rounds.ROUNDS);
    }

    static RateTable measure(Database database, Duration warmUp, int rounds) throws Exception {
        RateTable table = new RateTable("transfers per second on full tables");
        try (SqlServer fullServer = database.start();
                SqlServer emptyServer = database.start();
                Bank full = Bank.create(fullServer.createDatabase("bank"));
                Bank empty = Bank.create(emptyServer.createDatabase("bank"))) {
            try (TccTransfer coordkit = new TccTransfer(full, full.pool())) {
                double _ = Rounds.run(2, coordkit.workers(), warmUp.toNanos());
            }
            History history = new History(database, full, ROWS, Instant.now());
            history.write();
            long before = full.transfers();
            List<Double> onFull = new ArrayList<>();
            List<Double> onEmpty = new ArrayList<>();
            for (int round = 0; round < rounds; round++) {
                onFull.add(turn(full, emptyServer));
                onEmpty.add(turn(empty, fullServer));
            }
            table.add(
                    database + ", " + ROWS + " rows, threads: " + THREADS,
                    Map.of(RateTable.COORDKIT, onFull, "new tables", onEmpty));
            long added = full.transfers() - before;
            table.note(String.format(
                    Locale.ROOT,
                    "Rows added and purged meanwhile: %d and %d in the log, %d and %d in the guard table",
                    added,
                    history.purgedFromLog(),
                    2 * added,
                    history.purgedFromGuard()));
            full.checkBalances();
            empty.checkBalances();
        }
        return table;
    }

    private static double turn(Bank bank, SqlServer other) throws Exception {
        other.pause();
        try (TccTransfer coordkit = new TccTransfer(bank, bank.pool(), LEASE, TccTransfer.DIRECTLY)) {
            double _ = Rounds.run(THREADS, coordkit.workers(), UNTIL_FIRST_PURGE.toNanos());
            return Rounds.run(THREADS, coordkit.workers(), TURN.toNanos());
        } finally {
            other.resume();
        }
    }
}
