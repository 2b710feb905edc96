package io.coordkit.benchmarks;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.testkit.server.SqlServer;
import java.time.Duration;

/** Measures transfers on MySQL whose participants run in the coordinator's process. Their steps use Jdbi. */
final class LocalTccTable {
    private static final int THREADS = 16;

    private LocalTccTable() {}

    static Comparison besideMinimal(Network network, Duration warmUp) throws Exception {
        try (SqlServer server = Database.MYSQL.start();
                Bank bank = Bank.create(network.createDatabase(server, "bank"));
                TccTransfer coordkit = new TccTransfer(bank, bank.pool())) {
            MinimalTransfer.createTables(bank);
            Comparison result = Comparison.ofRates(
                    THREADS, coordkit.workers(), new MinimalTransfer(bank, bank.pool()).workers(), warmUp);
            bank.checkBalances();
            return result;
        }
    }

    /** Compares a pool with this option of the driver to one with the defaults of the driver and of HikariCP. */
    static Comparison withLocalSessionState(boolean autoCommit, Network network, Duration warmUp) throws Exception {
        try (SqlServer server = Database.MYSQL.start();
                HikariDataSource pool = new HikariDataSource()) {
            String url = network.createDatabase(server, "tuned");
            pool.setJdbcUrl(url + "&useLocalSessionState=true");
            pool.setMaximumPoolSize(Bank.CONNECTIONS);
            pool.setAutoCommit(autoCommit);
            try (Bank ofTuned = Bank.create(url, 1);
                    Bank ofPlain = Bank.create(network.createDatabase(server, "plain"));
                    TccTransfer tuned = new TccTransfer(ofTuned, pool);
                    TccTransfer plain = new TccTransfer(ofPlain, ofPlain.pool())) {
                Comparison result = Comparison.ofRates(THREADS, tuned.workers(), plain.workers(), warmUp);
                ofTuned.checkBalances();
                ofPlain.checkBalances();
                return result;
            }
        }
    }
}
