package io.coordkit.benchmarks;

import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.testkit.server.MariaDbServer;
import io.coordkit.testkit.server.MySqlServer;
import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.testkit.server.SqlServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.h2.tools.Server;

/** Compares locks in a database with those of ShedLock, by the number of acquires and releases per second. */
final class SqlTable {
    private static final int CLIENTS = 8;
    private static final String PEER = "ShedLock";
    private static final long WARM_UP_NANOS = TimeUnit.SECONDS.toNanos(4);

    private final RateTable table = new RateTable("database, pairs per second");

    private SqlTable() {}

    /** Measures PostgreSQL and MariaDB, which takes about a minute and a half. */
    static RateTable measure() throws Exception {
        SqlTable databases = new SqlTable();
        databases.measure("PostgreSQL", PostgreSqlServer.start());
        databases.measure("MariaDB", MariaDbServer.start());
        return databases.table;
    }

    /** Measures MySQL, which must be installed or run in Docker, and a server of H2. */
    static RateTable measureOthers() throws Exception {
        SqlTable databases = new SqlTable();
        databases.measure("MySQL", MySqlServer.start());
        Path directory = Files.createTempDirectory("coordkit-h2");
        String port = Integer.toString(FreePort.find());
        Server h2 = Server.createTcpServer("-tcpPort", port, "-ifNotExists", "-baseDir", directory.toString())
                .start();
        try {
            databases.measure("H2", "jdbc:h2:tcp://127.0.0.1:" + port + "/./locks;WRITE_DELAY=0");
        } finally {
            h2.stop();
            Directories.delete(directory);
        }
        return databases.table;
    }

    /** Eight threads with locks of their own, on MySQL. */
    static Comparison ownLocks(Network network, Duration warmUp) throws Exception {
        try (SqlServer server = Database.MYSQL.start();
                SqlPeers peers = new SqlPeers(network.createDatabase(server, "locks"))) {
            return Comparison.ofOwnLocks(CLIENTS, peers.coordkit(), peers.shedLock(), warmUp);
        }
    }

    /** Eight clients that work inside one lock, on MySQL. */
    static Comparison busyLock(Network network, Duration warmUp) throws Exception {
        try (SqlServer server = Database.MYSQL.start();
                SqlPeers peers = new SqlPeers(network.createDatabase(server, "locks"))) {
            return BusyLock.compare(CLIENTS, peers::coordkit, peers::shedLock, warmUp);
        }
    }

    private void measure(String database, SqlServer server) throws Exception {
        try (server) {
            measure(database, server.createDatabase("locks"));
        }
    }

    private void measure(String database, String url) throws Exception {
        try (SqlPeers peers = new SqlPeers(url)) {
            Map<String, Workers> own =
                    RateTable.programs(Pair.ownNames(peers.coordkit()), PEER, Pair.ownNames(peers.shedLock()));
            Rounds.warmUp(2, own, WARM_UP_NANOS);
            for (int threads : new int[] {CLIENTS, 1}) {
                table.measure(database + ", own names, threads: " + threads, threads, own);
            }
            table.measure(
                    database + ", one name, clients: " + CLIENTS,
                    CLIENTS,
                    RateTable.programs(
                            Pair.contended(CLIENTS, peers::coordkit), PEER, Pair.contended(CLIENTS, peers::shedLock)));
            table.measure(
                    database + ", hand-overs between them",
                    CLIENTS,
                    RateTable.programs(
                            Pair.handedOver(CLIENTS, peers::coordkit),
                            PEER,
                            Pair.handedOver(CLIENTS, peers::shedLock)));
        }
    }
}
