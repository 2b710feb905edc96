package io.coordkit.benchmarks;

import static io.coordkit.benchmarks.TwoPhaseTransfer.CONNECTIONS;
import static io.coordkit.benchmarks.TwoPhaseTransfer.deposit;

import com.atomikos.icatch.config.Configuration;
import com.atomikos.icatch.jta.UserTransactionManager;
import com.atomikos.icatch.provider.ConfigProperties;
import com.atomikos.jdbc.AtomikosDataSourceBean;
import com.mysql.cj.jdbc.MysqlXid;
import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.testkit.server.SqlServer;
import jakarta.transaction.TransactionManager;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * Programs that change one random row in each of several databases by a two-phase commit. All of them use the same
 * statement, XA driver and isolation, at most 32 connections to each database, and a log in files on the same disk.
 * They force their decisions to that disk.
 *
 * <ul>
 *   <li>Coordkit runs as {@link TwoPhaseTransfer} says. The other programs return when the databases have committed.
 *   <li>Narayana has {@code DiskSlots}, its fastest log in files. It has no connection pool for XA in Java SE, so its
 *       connections are in a queue, which costs almost nothing.
 *   <li>Atomikos has {@link AtomikosDataSourceBean} without a test query, and no limit for active transactions.
 * </ul>
 *
 * <p>The program "statements" sends only the XA statements, without a coordinator and without a log. So it cannot
 * recover from a crash. It shows how fast a coordinator could be at most.
 */
final class TwoPhasePrograms implements AutoCloseable {
    private final Path directory;
    private final TransactionManager narayana;
    private final Map<String, Workers> programs = new LinkedHashMap<>();
    private final Deque<Part> open = new ArrayDeque<>();

    /** Something that must be closed at the end. */
    private interface Part {
        void close() throws IOException, SQLException;
    }

    private TwoPhasePrograms(Path directory, TransactionManager narayana) {
        this.directory = directory;
        this.narayana = narayana;
        open.push(() -> Directories.delete(directory));
    }

    /** Creates the rows on two servers, and starts the programs. */
    static TwoPhasePrograms on(SqlServer one, SqlServer two, TransactionManager narayana) throws Exception {
        TwoPhasePrograms programs = new TwoPhasePrograms(Files.createTempDirectory("coordkit-two-phase"), narayana);
        try {
            Map<String, XADataSource> sources =
                    TwoPhaseTransfer.createAccounts(List.of(one.createDatabase("bank"), two.createDatabase("bank")));
            programs.programs.put(RateTable.COORDKIT, programs.coordkit(sources));
            programs.programs.put("Narayana", programs.narayana(sources));
            programs.programs.put("Atomikos", programs.atomikos(sources));
            programs.programs.put("statements", programs.statements(sources));
            return programs;
        } catch (Exception e) {
            programs.close();
            throw e;
        }
    }

    /** As {@link #on}, with only Narayana and a kit. The kit has its log in the first database, and not in files. */
    static TwoPhasePrograms withKit(List<String> urls, TransactionManager narayana) throws Exception {
        TwoPhasePrograms programs = new TwoPhasePrograms(Files.createTempDirectory("coordkit-two-phase"), narayana);
        try {
            Map<String, XADataSource> sources = TwoPhaseTransfer.createAccounts(urls);
            programs.programs.put(RateTable.COORDKIT, programs.kit(urls.get(0), sources));
            programs.programs.put("Narayana", programs.narayana(sources));
            return programs;
        } catch (Exception e) {
            programs.close();
            throw e;
        }
    }

    Workers named(String name) {
        return Objects.requireNonNull(programs.get(name));
    }

    /** The programs by name. */
    Map<String, Workers> all() {
        return programs;
    }

    private Workers coordkit(Map<String, XADataSource> sources) throws IOException {
        TwoPhaseTransfer transfer = new TwoPhaseTransfer(sources);
        open.push(transfer::close);
        return transfer.workers();
    }

    private Workers kit(String url, Map<String, XADataSource> sources) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        open.push(pool::close);
        CoordkitSetup setup = Coordkit.on(pool).name("bank");
        sources.forEach(setup::xaDatabase);
        Coordkit kit = setup.open();
        open.push(kit::close);
        AtomicLong number = new AtomicLong();
        return thread ->
                () -> TwoPhaseTransfer.transfer(kit.twoPhase(), "order-" + number.incrementAndGet(), sources.keySet());
    }

    /** An open connection of a pool. */
    private record Pooled(XAResource xa, Connection session) {}

    private List<BlockingQueue<Pooled>> pools(Map<String, XADataSource> sources) throws SQLException {
        List<BlockingQueue<Pooled>> pools = new ArrayList<>();
        for (XADataSource source : sources.values()) {
            BlockingQueue<Pooled> pool = new ArrayBlockingQueue<>(CONNECTIONS);
            for (int i = 0; i < CONNECTIONS; i++) {
                XAConnection physical = source.getXAConnection();
                open.push(physical::close);
                pool.add(new Pooled(physical.getXAResource(), physical.getConnection()));
            }
            pools.add(pool);
        }
        return pools;
    }

    private Workers statements(Map<String, XADataSource> sources) throws SQLException {
        List<BlockingQueue<Pooled>> pools = pools(sources);
        AtomicLong number = new AtomicLong();
        return thread -> () -> {
            byte[] gid = Long.toString(number.incrementAndGet()).getBytes(StandardCharsets.US_ASCII);
            Xid xid = new MysqlXid(gid, gid, 1);
            List<Pooled> used = new ArrayList<>();
            for (BlockingQueue<Pooled> pool : pools) {
                Pooled connection = pool.take();
                used.add(connection);
                connection.xa().start(xid, XAResource.TMNOFLAGS);
                deposit(connection.session());
            }
            for (Pooled connection : used) {
                connection.xa().end(xid, XAResource.TMSUCCESS);
                connection.xa().prepare(xid);
            }
            for (int i = 0; i < used.size(); i++) {
                used.get(i).xa().commit(xid, false);
                pools.get(i).add(used.get(i));
            }
        };
    }

    private Workers narayana(Map<String, XADataSource> sources) throws SQLException {
        List<BlockingQueue<Pooled>> pools = pools(sources);
        return thread -> () -> {
            List<Pooled> used = new ArrayList<>();
            narayana.begin();
            for (BlockingQueue<Pooled> pool : pools) {
                Pooled connection = pool.take();
                used.add(connection);
                narayana.getTransaction().enlistResource(connection.xa());
                deposit(connection.session());
            }
            narayana.commit();
            for (int i = 0; i < used.size(); i++) {
                pools.get(i).add(used.get(i));
            }
        };
    }

    private Workers atomikos(Map<String, XADataSource> sources) throws Exception {
        ConfigProperties settings = Configuration.getConfigProperties();
        settings.setProperty(
                ConfigProperties.LOG_BASE_DIR_PROPERTY_NAME,
                Files.createDirectory(directory.resolve("atomikos")).toString());
        settings.setProperty(ConfigProperties.MAX_ACTIVES_PROPERTY_NAME, "-1");
        UserTransactionManager manager = new UserTransactionManager();
        manager.init();
        open.push(manager::close);
        List<AtomikosDataSourceBean> pools = new ArrayList<>();
        sources.forEach((name, source) -> {
            AtomikosDataSourceBean pool = new AtomikosDataSourceBean();
            pool.setUniqueResourceName(name);
            pool.setXaDataSource(source);
            pool.setPoolSize(CONNECTIONS);
            open.push(pool::close);
            pools.add(pool);
        });
        return thread -> () -> {
            manager.begin();
            for (AtomikosDataSourceBean pool : pools) {
                try (Connection connection = pool.getConnection()) {
                    deposit(connection);
                }
            }
            manager.commit();
        };
    }

    /** Closes the programs, the last one first. */
    @Override
    public void close() throws IOException, SQLException {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }
}
