package io.coordkit.benchmarks;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.testkit.server.SqlServer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.XADataSource;

/**
 * Compares how many two-phase commits per second Coordkit and Narayana make. Each transaction changes one random row in
 * each of two servers, with the same statement and driver. Both sides return when both databases have committed.
 * Coordkit has its log where {@code Coordkit.on} puts it, in the first database.
 */
final class TwoPhaseTable {
    private static final int THREADS = 16;

    private TwoPhaseTable() {}

    static Comparison besideNarayana(Database database, Network network, Duration warmUp) throws Exception {
        return besideNarayana(database, false, network, warmUp);
    }

    /** Both sides get the driver's option that this needs. */
    static Comparison withLastResourceOnMySql(Network network, Duration warmUp) throws Exception {
        return besideNarayana(Database.MYSQL, true, network, warmUp);
    }

    private static Comparison besideNarayana(
            Database database, boolean lastResourceOnMySql, Network network, Duration warmUp) throws Exception {
        try (SqlServer one = database.start();
                SqlServer two = database.start();
                HikariDataSource pool = new HikariDataSource()) {
            List<String> urls = List.of(network.createDatabase(one, "bank"), network.createDatabase(two, "bank"));
            Map<String, XADataSource> sources = TwoPhaseTransfer.createAccounts(urls.stream()
                    .map(url -> lastResourceOnMySql ? url + "&allowMultiQueries=true" : url)
                    .toList());
            pool.setJdbcUrl(urls.get(0));
            CoordkitSetup setup = Coordkit.on(pool)
                    .name("bank")
                    .set("coordkit.two-phase.last-resource-on-mysql", String.valueOf(lastResourceOnMySql));
            sources.forEach(setup::xaDatabase);
            try (Coordkit kit = setup.open();
                    NarayanaTransfer narayana = new NarayanaTransfer(sources.values(), THREADS)) {
                AtomicLong transfers = new AtomicLong();
                Workers coordkit = thread -> () -> TwoPhaseTransfer.transfer(
                        kit.twoPhase(), "order-" + transfers.incrementAndGet(), sources.keySet());
                Comparison result = Comparison.ofRates(THREADS, coordkit, narayana.workers(), warmUp);
                TwoPhaseTransfer.checkBalances(urls, transfers.get() + narayana.transfers());
                return result;
            }
        }
    }
}
