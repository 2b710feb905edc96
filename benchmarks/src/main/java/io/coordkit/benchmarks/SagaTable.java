package io.coordkit.benchmarks;

import io.coordkit.testkit.server.SqlServer;
import java.time.Duration;

/** Compares how many sagas with three local steps Coordkit and DBOS Transact complete per second, on the same pool. */
final class SagaTable {
    private SagaTable() {}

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
}
