package io.coordkit.benchmarks;

import com.mysql.cj.jdbc.MysqlXADataSource;
import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.core.FileTxnLog;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.twophase.TwoPhaseCoordinator;
import io.coordkit.txn.twophase.XaDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.XADataSource;
import org.jdbi.v3.core.Jdbi;
import org.postgresql.xa.PGXADataSource;

/**
 * A two-phase commit of Coordkit that adds 1 to a random account in each database. It has the default settings and
 * {@link FileTxnLog}. Thread-safe.
 */
final class TwoPhaseTransfer implements AutoCloseable {
    private final Set<String> databases;
    private final Path directory = Files.createTempDirectory("coordkit-two-phase");
    private final TxnLog log = FileTxnLog.open(directory);
    private final TwoPhaseCoordinator coordinator;
    private final String run = UUID.randomUUID().toString();
    private final AtomicLong transfers = new AtomicLong();

    TwoPhaseTransfer(Map<String, XADataSource> sources) throws IOException {
        databases = sources.keySet();
        TwoPhaseCoordinator.Builder builder = TwoPhaseCoordinator.builder().log(log);
        sources.forEach((name, source) -> builder.database(XaDatabase.of(name, source)));
        coordinator = builder.open();
    }

    /** Creates the accounts in two empty databases, and returns the data sources by name. */
    static Map<String, XADataSource> createAccounts(List<String> urls) throws SQLException {
        Map<String, XADataSource> sources = new LinkedHashMap<>();
        for (String url : urls) {
            Bank.create(url).close();
            // MySQL's driver takes servers with the same host name for one server, and would join their branches.
            String host = sources.isEmpty() ? "127.0.0.1" : "localhost";
            sources.put("bank" + sources.size(), source(url.replace("127.0.0.1", host)));
        }
        return sources;
    }

    private static XADataSource source(String url) {
        if (url.startsWith("jdbc:postgresql:")) {
            PGXADataSource source = new PGXADataSource();
            source.setUrl(url);
            return source;
        }
        MysqlXADataSource source = new MysqlXADataSource();
        source.setUrl(url);
        return source;
    }

    static void deposit(Connection connection) throws SQLException {
        try (PreparedStatement update = connection.prepareStatement(Bank.CREDIT)) {
            update.setInt(1, Bank.anyAccount());
            if (update.executeUpdate() != 1) {
                throw new IllegalStateException("There is no such account");
            }
        }
    }

    Workers workers() {
        return thread -> () -> transfer(coordinator, run + transfers.incrementAndGet(), databases);
    }

    static void transfer(TwoPhase coordinator, String gid, Set<String> databases) throws InterruptedException {
        Outcome<Integer> outcome = coordinator.begin(gid).run(tx -> {
            for (String database : databases) {
                deposit(tx.connection(database));
            }
            return databases.size();
        });
        if (!(outcome instanceof Outcome.Committed)) {
            throw new IllegalStateException("Not committed: " + outcome);
        }
    }

    /** Checks that each transfer has committed once in each database. No other program may have used them. */
    void checkBalances(List<String> urls) {
        checkBalances(urls, transfers.get());
    }

    static void checkBalances(List<String> urls, long transfers) {
        for (String url : urls) {
            Patiently.await("the balances add up to " + transfers, Duration.ofSeconds(10), () -> sum(url) == transfers);
        }
    }

    private static long sum(String url) {
        return Jdbi.create(url)
                .withHandle(db -> db.select("SELECT SUM(balance) FROM account")
                        .mapTo(Long.class)
                        .one());
    }

    @Override
    public void close() throws IOException {
        coordinator.close();
        log.close();
        Directories.delete(directory);
    }
}
