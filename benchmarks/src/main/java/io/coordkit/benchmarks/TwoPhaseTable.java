package io.coordkit.benchmarks;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.testkit.server.SqlServer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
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
        try (Banks banks = new Banks(database, network)) {
            return banks.besideNarayana(banks.coordkit(), warmUp);
        }
    }

    /** Two servers with accounts, and the instance of Coordkit that uses them. */
    private static final class Banks implements AutoCloseable {
        private final Deque<Runnable> closing = new ArrayDeque<>();
        private final AtomicLong transfers = new AtomicLong();
        private final List<String> urls = new ArrayList<>();
        private final Map<String, XADataSource> sources;

        Banks(Database database, Network network) throws Exception {
            try {
                for (int i = 0; i < 2; i++) {
                    SqlServer server = database.start();
                    closing.push(server::close);
                    urls.add(network.createDatabase(server, "bank"));
                }
                sources = TwoPhaseTransfer.createAccounts(urls);
            } catch (Exception e) {
                close();
                throw e;
            }
        }

        Workers coordkit() {
            HikariDataSource pool = new HikariDataSource();
            closing.push(pool::close);
            pool.setJdbcUrl(urls.get(0));
            CoordkitSetup setup = Coordkit.on(pool).name("bank");
            sources.forEach(setup::xaDatabase);
            Coordkit kit = setup.open();
            closing.push(kit::close);
            return thread -> () ->
                    TwoPhaseTransfer.transfer(kit.twoPhase(), "order-" + transfers.incrementAndGet(), sources.keySet());
        }

        Comparison besideNarayana(Workers coordkit, Duration warmUp) throws Exception {
            try (NarayanaTransfer narayana = new NarayanaTransfer(sources.values(), THREADS)) {
                Comparison result = Comparison.ofRates(THREADS, coordkit, narayana.workers(), warmUp);
                TwoPhaseTransfer.checkBalances(urls, transfers.get() + narayana.transfers());
                return result;
            }
        }

        @Override
        public void close() {
            closing.forEach(Runnable::run);
        }
    }
}
