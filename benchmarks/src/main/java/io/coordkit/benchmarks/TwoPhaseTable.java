package io.coordkit.benchmarks;

import io.coordkit.testkit.server.SqlServer;
import jakarta.transaction.TransactionManager;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Compares how many two-phase commits per second Coordkit, Narayana and Atomikos make. Each transaction changes one row
 * in each of two servers. {@link TwoPhasePrograms} describes how the programs are set up.
 */
final class TwoPhaseTable {
    /** Half of the 64 threads wait for connections. */
    private static final int[] THREADS = {1, 16, 64};

    /** Java's compiler needs this long, because it shares the processors with two servers. */
    private static final Duration WARM_UP = Duration.ofSeconds(45);

    private TwoPhaseTable() {}

    /** Takes about four minutes for each database. */
    static RateTable measure(List<Database> databases) throws Exception {
        RateTable table = new RateTable("two-phase commits per second");
        Path directory = Files.createTempDirectory("coordkit-narayana");
        try {
            TransactionManager narayana = Narayana.start(directory);
            for (Database database : databases) {
                measure(table, database, narayana);
            }
        } finally {
            Directories.delete(directory);
        }
        return table;
    }

    private static void measure(RateTable table, Database database, TransactionManager narayana) throws Exception {
        try (SqlServer one = database.start();
                SqlServer two = database.start();
                TwoPhasePrograms programs = TwoPhasePrograms.on(one, two, narayana)) {
            Rounds.warmUp(4, programs.all(), Rounds.scaled(WARM_UP).toNanos());
            for (int threads : THREADS) {
                table.measure(database + ", threads: " + threads, threads, programs.all());
            }
        }
    }
}
