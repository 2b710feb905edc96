package io.coordkit.benchmarks;

import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.testkit.server.SqlServer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Compares how many sagas with three local steps Coordkit, DBOS Transact and plain JDBC complete per second. All use the
 * same database and the same pool. DBOS does not run on MariaDB.
 */
final class SagaTable {
    private static final Duration WARM_UP = Rounds.scaled(Duration.ofSeconds(22));
    private static final Duration WARM_UP_OF_ALL = Rounds.scaled(Duration.ofSeconds(2));

    private SagaTable() {}

    /** Takes four minutes. */
    static RateTable measure() throws Exception {
        RateTable table = new RateTable("sagas per second", Rounds.scaled(TransferTable.ROUND));
        for (Database database : Database.INSTALLED) {
            measure(table, database);
        }
        return table;
    }

    /** Sixteen threads on PostgreSQL. Coordkit has its default number of threads for steps. */
    static Comparison besideDbos(Network network, Duration warmUp) throws Exception {
        try (SqlServer server = Database.POSTGRESQL.start();
                Bank bank = Bank.create(network.createDatabase(server, "bank"));
                SagaTransfer coordkit = SagaTransfer.withDefaults(bank);
                DbosTransfer dbos = new DbosTransfer(bank)) {
            Comparison rates = Comparison.ofRates(16, coordkit.workers(), dbos.workers(), warmUp);
            bank.checkBalances();
            return rates;
        }
    }

    private static void measure(RateTable table, Database database) throws Exception {
        try (SqlServer server = database.start();
                Bank bank = Bank.create(server.createDatabase("bank"));
                SagaTransfer coordkit = new SagaTransfer(bank);
                DbosTransfer dbos = database == Database.POSTGRESQL ? new DbosTransfer(bank) : null) {
            Map<String, Workers> programs = new LinkedHashMap<>();
            programs.put(RateTable.COORDKIT, coordkit.workers());
            if (dbos != null) {
                programs.put("DBOS", dbos.workers());
            }
            Rounds.warmUp(2, programs, WARM_UP.toNanos());
            MinimalSaga minimal = MinimalSaga.create(bank, database);
            programs.put("own start", minimal.withOwnStart());
            programs.put("minimal", minimal.workers());
            Rounds.warmUp(16, programs, WARM_UP_OF_ALL.toNanos()); // each connection prepares its statements
            for (int threads : new int[] {1, 16, 64}) {
                table.measure(database + ", threads: " + threads, threads, programs);
            }
            bank.checkBalances();
        }
    }
}
