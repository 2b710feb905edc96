package io.coordkit.benchmarks;

import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.testkit.server.TcpProxy;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * Compares how many transfers per second Coordkit and a minimal program in plain JDBC complete. Both use the same
 * database and the same pool.
 */
final class TransferTable {
    /** With many threads, one transfer takes so long that the end of a shorter round would distort the rate. */
    static final Duration ROUND = Duration.ofMillis(500);

    private static final String MINIMAL = "minimal";
    private static final Duration DELAY = Duration.ofMillis(1);
    private static final int CROWD = 64;
    private static final int WARM_UP_TURNS = 5;

    private TransferTable() {}

    /** Takes seven minutes. */
    static RateTable measure() throws Exception {
        RateTable table = new RateTable("transfers per second", ROUND);
        // Java needs that long to compile everything on two cores. The second database adds mainly its driver.
        measure(table, Database.POSTGRESQL, Duration.ofSeconds(90));
        measure(table, Database.MARIADB, Duration.ofSeconds(50));
        return table;
    }

    static void measure(RateTable table, Database database, Duration warmUp) throws Exception {
        try (SqlServer server = database.start();
                Bank bank = Bank.create(server.createDatabase("bank"))) {
            try (TccTransfer coordkit = new TccTransfer(bank, bank.pool());
                    TccTransfer lists = ListTransfer.open(bank, TccTransfer.DIRECTLY)) {
                Map<String, Workers> programs = besideMinimal(bank, coordkit);
                programs.put(ListTransfer.NAME, lists.workers());
                warmUp(programs, warmUp);
                measureLoads(table, database, List.of(bank), programs);
            }
            measureWithDelay(table, database, server);
            countCalls(table, database, bank);
            bank.checkBalances();
        }
    }

    /** Few threads leave the compiler processor time. But only a crowd runs the code that shares commits. */
    static void warmUp(Map<String, Workers> programs, Duration total) throws Exception {
        long turn = total.toNanos() / WARM_UP_TURNS / programs.size();
        for (int i = 0; i < WARM_UP_TURNS; i++) {
            Rounds.warmUp(CROWD, programs, turn / 5);
            Rounds.warmUp(2, programs, turn - turn / 5);
        }
    }

    /** Compares Coordkit without lists and with them to the other programs. The last rows have only one product. */
    static void measureLoads(RateTable table, Database database, List<Bank> banks, Map<String, Workers> programs)
            throws Exception {
        for (int threads : new int[] {1, 16, CROWD}) {
            measureBoth(table, database + ", threads: " + threads, threads, programs);
        }
        banks.forEach(Bank::sellOneProduct);
        measureBoth(table, database + ", one product, threads: " + CROWD, CROWD, programs);
    }

    private static void measureBoth(RateTable table, String row, int threads, Map<String, Workers> programs)
            throws Exception {
        Map<String, List<Double>> rates =
                Rounds.rates(threads, programs, threads == CROWD ? ROUND.multipliedBy(2) : ROUND);
        List<Double> withLists = Objects.requireNonNull(rates.remove(ListTransfer.NAME));
        table.add(row, rates);
        rates.put("no lists", Objects.requireNonNull(rates.put(RateTable.COORDKIT, withLists)));
        table.add("  " + ListTransfer.NAME, rates);
    }

    private static Map<String, Workers> besideMinimal(Bank bank, TccTransfer coordkit) throws Exception {
        MinimalTransfer.createTables(bank);
        return RateTable.programs(coordkit.workers(), MINIMAL, new MinimalTransfer(bank, bank.pool()).workers());
    }

    /** Uses one thread, because with more the proxy would compete with the programs for the processors. */
    private static void measureWithDelay(RateTable table, Database database, SqlServer server) throws Exception {
        try (TcpProxy proxy = TcpProxy.to(server.port());
                Bank bank = Bank.create(server.createDatabase("distant").replace(server.address(), proxy.address()));
                TccTransfer coordkit = new TccTransfer(bank, bank.pool())) {
            Map<String, Workers> programs = besideMinimal(bank, coordkit);
            Rounds.warmUp(2, programs, ROUND.toNanos());
            proxy.delayReplies(DELAY);
            table.measure(database + ", delay of " + DELAY.toMillis() + " ms, threads: 1", 1, programs);
            bank.checkBalances();
        }
    }

    private static void countCalls(RateTable table, Database database, Bank bank) throws Exception {
        CallCounter counter = new CallCounter();
        double minimal = counter.callsOf(new MinimalTransfer(bank, counter.watching(bank.pool()))
                .workers()
                .of(0));
        try (TccTransfer coordkit = new TccTransfer(bank, counter.watching(bank.pool()))) {
            double ours = counter.callsOf(coordkit.workers().of(0));
            table.note(String.format(
                    Locale.ROOT, "%s, calls for one transfer: Coordkit %.1f, minimal %.1f", database, ours, minimal));
        }
    }
}
