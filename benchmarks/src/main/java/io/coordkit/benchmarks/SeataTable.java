package io.coordkit.benchmarks;

import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.testkit.server.TcpProxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Compares how many transfers per second Coordkit and Seata complete over the network. Each has a database on the same
 * PostgreSQL server, with the accounts, the guards and the log. Both answer when both participants have confirmed.
 *
 * <p><b>Coordkit:</b> the coordinator runs in the caller's process. It calls each participant twice, over gRPC.
 *
 * <p><b>Seata:</b> the coordinator is a server in a process of its own. The participants run in the caller's process, so
 * a try is a plain method call there. The client calls the server to begin the transaction, to register each of the two
 * branches, and to commit. The server calls each participant once, to confirm.
 */
final class SeataTable {
    private static final int THREADS = 16;
    /** With a delay, a transfer takes so long that the end of a shorter round would distort the rate. */
    private static final Duration LONG_ROUND = Duration.ofMillis(750);
    /** After this time, background work has ended, and a pool checks a connection before it lends it. */
    private static final Duration IDLE = Duration.ofSeconds(2);

    private SeataTable() {}

    /** Takes six minutes. */
    static RateTable measure() throws Exception {
        return measure(
                new RateTable("transfers per second over the network", TransferTable.ROUND), Duration.ofSeconds(150));
    }

    /**
     * Compares 16 threads with a delay, and then without. Seata's client connects only once in a process, and its server
     * would need a second long warm-up. So all programs keep running. Their URLs name a proxy first and the database
     * second, and their pools connect directly when the proxy has ended.
     */
    @SuppressWarnings("try") // the proxy ends before the programs
    static ReadmeTable.Results withAndWithoutDelay(Duration warmUp, Duration secondWarmUp) throws Exception {
        Path directory = Files.createTempDirectory("coordkit-seata");
        try (SqlServer database = Database.POSTGRESQL.start();
                TcpProxy proxy = TcpProxy.to(database.port());
                Bank ours = Bank.create(proxyFirst(proxy, database, "coordkit"));
                Bank theirs = Bank.create(proxyFirst(proxy, database, "seata"));
                SeataServer server = SeataServer.start(directory, proxyFirst(proxy, database, "seata"));
                SeataTransfer seata = new SeataTransfer(theirs, server);
                GrpcLinks grpc = new GrpcLinks();
                TccTransfer coordkit = new TccTransfer(ours, ours.pool(), TccTransfer.LEASE, grpc::link)) {
            Comparison.warmUp(THREADS, coordkit.workers(), seata.workers(), warmUp);
            proxy.delayReplies(Network.DELAY);
            Comparison delayed = Comparison.ofRounds(THREADS, coordkit.workers(), seata.workers(), LONG_ROUND);
            TimeUnit.NANOSECONDS.sleep(IDLE.toNanos());
            proxy.close();
            TimeUnit.NANOSECONDS.sleep(IDLE.toNanos());
            Comparison.warmUp(THREADS, coordkit.workers(), seata.workers(), secondWarmUp);
            Comparison direct = Comparison.ofRounds(THREADS, coordkit.workers(), seata.workers(), LONG_ROUND);
            ours.checkBalances();
            theirs.checkBalances();
            seata.checkFence();
            return new ReadmeTable.Results(direct, delayed);
        } finally {
            Directories.delete(directory);
        }
    }

    private static String proxyFirst(TcpProxy proxy, SqlServer server, String database) {
        return server.createDatabase(database).replace(server.address(), proxy.address() + "," + server.address());
    }

    static RateTable measure(RateTable table, Duration warmUp) throws Exception {
        Path directory = Files.createTempDirectory("coordkit-seata");
        try (SqlServer database = Database.POSTGRESQL.start();
                Bank ours = Bank.create(database.createDatabase("coordkit"));
                Bank theirs = Bank.create(database.createDatabase("seata"));
                SeataServer server = SeataServer.start(directory, database.jdbcUrl("seata"));
                SeataTransfer seata = new SeataTransfer(theirs, server);
                GrpcLinks grpc = new GrpcLinks();
                TccTransfer coordkit = new TccTransfer(ours, ours.pool(), TccTransfer.LEASE, grpc::link);
                TccTransfer lists = ListTransfer.open(ours, grpc::link)) {
            Map<String, Workers> programs = RateTable.programs(coordkit.workers(), "Seata", seata.workers());
            programs.put(ListTransfer.NAME, lists.workers());
            TransferTable.warmUp(programs, warmUp);
            TransferTable.measureLoads(table, Database.POSTGRESQL, List.of(ours, theirs), programs);
            ours.checkBalances();
            theirs.checkBalances();
            seata.checkFence();
            return table;
        } finally {
            Directories.delete(directory);
        }
    }
}
