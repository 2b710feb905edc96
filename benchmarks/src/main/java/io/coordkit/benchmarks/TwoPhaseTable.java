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
        return withNarayana(narayana -> {
            for (Database database : databases) {
                measure(table, database, narayana);
            }
            return table;
        });
    }

    interface NarayanaUse<T> {
        T run(TransactionManager narayana) throws Exception;
    }

    /** Starts Narayana, and deletes its log afterwards. */
    static <T> T withNarayana(NarayanaUse<T> use) throws Exception {
        Path directory = Files.createTempDirectory("coordkit-narayana");
        try {
            return use.run(Narayana.start(directory));
        } finally {
            Directories.delete(directory);
        }
    }

    /** Sixteen threads on PostgreSQL, with Coordkit's log where {@code Coordkit.on} puts it. */
    static Comparison besideNarayana(TransactionManager narayana, Network network, Duration warmUp) throws Exception {
        try (SqlServer one = Database.POSTGRESQL.start();
                SqlServer two = Database.POSTGRESQL.start();
                TwoPhasePrograms programs = TwoPhasePrograms.withKit(
                        List.of(network.createDatabase(one, "bank"), network.createDatabase(two, "bank")), narayana)) {
            return Comparison.ofRates(16, programs.named(RateTable.COORDKIT), programs.named("Narayana"), warmUp);
        }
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
