package io.coordkit.benchmarks;

import io.coordkit.testkit.server.SqlServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.logging.LogManager;

/**
 * Compares how many transfers per second Coordkit and Seata complete over the network. Each has a database on the same
 * MySQL server, with the accounts, the guards and the log. Both answer when both participants have confirmed. Both use
 * the driver's defaults.
 *
 * <p><b>Coordkit:</b> the coordinator runs in the caller's process. It calls each participant twice, over gRPC.
 *
 * <p><b>Seata:</b> the coordinator is a server in a process of its own. The participants run in the caller's process, so
 * a try is a plain method call there. The client calls the server to begin the transaction, to register each of the two
 * branches, and to commit. The server calls each participant once, to confirm.
 */
final class SeataTable {
    private static final int THREADS = 16;
    private static final Duration WARM_UP = Duration.ofSeconds(60);

    /** With a delay, a transfer takes so long that the end of a shorter round would distort the rate. */
    private static final Duration LONG_ROUND = Duration.ofMillis(750);

    private SeataTable() {}

    /** Each measurement has a process of its own, because Seata's client connects only once in a process. */
    static PeerTable.Results withAndWithoutDelay() throws IOException {
        return new PeerTable.Results(
                Comparison.ofProcess(SeataTable.class, "direct"), Comparison.ofProcess(SeataTable.class, "delayed"));
    }

    public static void main(String[] args) throws Exception {
        LogManager.getLogManager().reset();
        Path directory = Files.createTempDirectory("coordkit-seata");
        try (Network network = args[0].equals("delayed") ? Network.delayed() : Network.direct();
                SqlServer database = Database.MYSQL.start();
                Bank ours = Bank.create(network.createDatabase(database, "coordkit"));
                Bank theirs = Bank.create(network.createDatabase(database, "seata"));
                SeataServer server = SeataServer.start(directory, network.createDatabase(database, "seata"));
                SeataTransfer seata = new SeataTransfer(theirs, server);
                TccTransfer coordkit = TccTransfer.overGrpc(ours)) {
            Comparison.warmUp(THREADS, coordkit.workers(), seata.workers(), WARM_UP);
            Comparison result = Comparison.ofRounds(THREADS, coordkit.workers(), seata.workers(), LONG_ROUND);
            ours.checkBalances();
            theirs.checkBalances();
            seata.checkFence();
            result.tellParent();
        } finally {
            Directories.delete(directory);
        }
        System.exit(0); // Seata leaves threads behind
    }
}
