package io.coordkit.benchmarks;

import io.coordkit.testkit.server.SqlServer;
import java.time.Duration;

/** Measures transfers on MySQL whose participants run in the coordinator's process. Their steps use Jdbi. */
final class LocalTccTable {
    private static final int THREADS = 16;

    private LocalTccTable() {}

    static Comparison besideMinimal(Network network, Duration warmUp) throws Exception {
        try (SqlServer server = Database.MYSQL.start();
                Bank bank = Bank.create(network.createDatabase(server, "bank"));
                TccTransfer coordkit = TccTransfer.local(bank)) {
            MinimalTransfer.createTables(bank);
            Comparison result = Comparison.ofRates(
                    THREADS, coordkit.workers(), new MinimalTransfer(bank, bank.pool()).workers(), warmUp);
            bank.checkBalances();
            return result;
        }
    }
}
