package io.coordkit.benchmarks;

import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.testkit.server.SqlServer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;

/** Shows what one transfer and one saga cost, beside the minimal programs. Not thread-safe. */
final class CostTable {
    private static final int THREADS = 16;
    private static final int WARM_UP_TURNS = 10;
    private static final Duration WARM_UP_TURN = Rounds.scaled(Duration.ofSeconds(3));
    private static final Duration ROUND = Rounds.scaled(TransferTable.ROUND);

    private final Database database;
    private final Map<String, Workers> programs = new LinkedHashMap<>();

    /** The results of the rounds, by the kind of cost and by the program. */
    private final Map<String, Map<String, List<Double>>> costs = new LinkedHashMap<>();

    private CostTable(Database database) {
        this.database = database;
    }

    /** Takes two minutes. PostgreSQL must have version 15 or later. */
    static CostTable measure(Database database) throws Exception {
        CostTable table = new CostTable(database);
        try (SqlServer server = database.start();
                Bank bank = Bank.create(server.createDatabase("bank"));
                TccTransfer transfer = new TccTransfer(bank, bank.pool());
                SagaTransfer saga = new SagaTransfer(bank)) {
            MinimalTransfer.createTables(bank);
            table.programs.put("transfer", transfer.workers());
            table.programs.put("minimal transfer", new MinimalTransfer(bank, bank.pool()).workers());
            table.programs.put("saga", saga.workers());
            table.programs.put(
                    "minimal saga", MinimalSaga.create(bank, database).workers());
            // The programs share code. Java would compile it again if one of them began late, and that time would
            // count.
            for (int turn = 0; turn < WARM_UP_TURNS; turn++) {
                Rounds.warmUp(THREADS, table.programs, ROUND.toNanos());
                Rounds.warmUp(
                        2, Map.of("transfer", transfer.workers(), "saga", saga.workers()), WARM_UP_TURN.toNanos());
            }
            table.measure(bank);
            bank.checkBalances();
        }
        return table;
    }

    private void measure(Bank bank) throws Exception {
        CostMeter meter = new CostMeter();
        for (int round = 0; round < Rounds.ROUNDS; round++) {
            for (Map.Entry<String, Workers> program : programs.entrySet()) {
                run(bank, program.getKey(), meter.watching(program.getValue()), meter::read);
            }
        }
        // Writes have a round of their own, because counting them takes the database's time.
        Callable<Map<String, Long>> writes =
                database == Database.POSTGRESQL ? writesOfPostgreSql(bank) : writesOfInnoDb(bank);
        for (Map.Entry<String, Workers> program : programs.entrySet()) {
            run(bank, program.getKey(), program.getValue(), writes);
        }
    }

    private void run(Bank bank, String program, Workers workers, Callable<Map<String, Long>> totals) throws Exception {
        long earlier = bank.transfers();
        Map<String, Long> before = totals.call();
        double _ = Rounds.run(THREADS, workers, ROUND.toNanos());
        Thread.sleep(100); // the coordinator records finished transactions a little later
        double count = (double) (bank.transfers() - earlier);
        totals.call()
                .forEach((cost, total) -> costs.computeIfAbsent(cost, same -> new LinkedHashMap<>())
                        .computeIfAbsent(program, same -> new ArrayList<>())
                        .add((total - before.getOrDefault(cost, 0L)) / count));
    }

    /** Reads the write-ahead log, because sessions report their statistics up to 10 s late. */
    private static Callable<Map<String, Long>> writesOfPostgreSql(Bank bank) throws SQLException {
        long start = bank.number("SELECT pg_current_wal_flush_lsn() - '0/0'");
        bank.execute("CREATE EXTENSION pg_walinspect");
        String records = " FROM pg_get_wal_records_info(pg_lsn '0/0' + " + start + ", pg_current_wal_flush_lsn())";
        String count = "SELECT COUNT(*)" + records + " WHERE record_type ";
        return () -> new TreeMap<>(Map.of(
                "forced commits", bank.number(count + "= 'COMMIT'"),
                "index entries", bank.number(count + "IN ('INSERT_LEAF', 'INSERT_POST', 'SPLIT_L', 'SPLIT_R')"),
                "logged bytes", bank.number("SELECT SUM(record_length)" + records)));
    }

    /** InnoDB has no counter for index entries. */
    private Callable<Map<String, Long>> writesOfInnoDb(Bank bank) throws SQLException {
        bank.execute("SET GLOBAL innodb_monitor_enable = 'trx_rw_commits'");
        String commits = "SELECT count FROM information_schema.innodb_metrics WHERE name = 'trx_rw_commits'";
        String bytes =
                "SELECT variable_value FROM information_schema.global_status WHERE variable_name = 'INNODB_LSN_CURRENT'";
        if (database == Database.MYSQL) {
            return () -> Map.of("forced commits", bank.number(commits));
        }
        return () -> new TreeMap<>(Map.of("forced commits", bank.number(commits), "logged bytes", bank.number(bytes)));
    }

    void print() {
        System.out.printf("%n%-26s", database + ", threads: " + THREADS);
        programs.keySet().forEach(program -> System.out.printf("%18s", program));
        costs.forEach((cost, rounds) -> {
            System.out.printf("%n%-26s", cost);
            rounds.values().forEach(values -> System.out.printf(Locale.ROOT, "%18.1f", Rounds.median(values)));
        });
        System.out.println();
    }
}
