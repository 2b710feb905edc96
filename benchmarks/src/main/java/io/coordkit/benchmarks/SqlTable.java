package io.coordkit.benchmarks;

import io.coordkit.testkit.server.SqlServer;
import java.time.Duration;

/** Compares locks in a database with those of ShedLock, by the number of acquires and releases per second. */
final class SqlTable {
    private static final int CLIENTS = 8;

    private SqlTable() {}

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
}
