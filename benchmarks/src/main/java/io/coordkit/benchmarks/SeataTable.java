package io.coordkit.benchmarks;

import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.testkit.server.SqlServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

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
    private SeataTable() {}

    /** Takes six minutes. */
    static RateTable measure() throws Exception {
        return measure(
                new RateTable("transfers per second over the network", TransferTable.ROUND), Duration.ofSeconds(150));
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
