package io.coordkit.txn.twophase.processes;

import static io.coordkit.testkit.internal.RawType.raw;

import io.coordkit.testkit.txn.SharedHalt;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.core.FileTxnLog;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.twophase.FragileProcess;
import io.coordkit.txn.twophase.FragileProcess.Point;
import io.coordkit.txn.twophase.FragileProcess.Victim;
import io.coordkit.txn.twophase.TwoPhaseCoordinator;
import io.coordkit.txn.twophase.XaDatabase;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.sql.XADataSource;
import org.h2.jdbcx.JdbcDataSource;

/**
 * A process with coordinators. Each of them writes to its own H2 databases in one transaction, and the process halts at
 * a chosen point of each.
 */
final class H2HaltingProcess {
    static final String GID = "gid";

    private static final int ARGUMENTS = 5;

    private H2HaltingProcess() {}

    /**
     * Arguments for each coordinator: directory; point, and whether to halt after it; number of databases; whether one
     * refuses. Writes the answer to the file {@code answered}.
     */
    public static void main(String[] args) throws InterruptedException {
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off");
        SharedHalt.run(args, ARGUMENTS, H2HaltingProcess::play);
    }

    private static void play(List<String> arguments, Runnable death) throws Exception {
        Path directory = Path.of(arguments.get(0));
        Point fatal = new Point(arguments.get(1), Boolean.parseBoolean(arguments.get(2)), Victim.PROCESS);
        int databases = Integer.parseInt(arguments.get(3));
        boolean refused = Boolean.parseBoolean(arguments.get(4));
        FragileProcess process = new FragileProcess(fatal, 1, death);
        TxnLog log = FileTxnLog.open(directory.resolve("log"));
        TwoPhase coordinator = open(directory, databases, process, log);
        Outcome<String> outcome = coordinator
                .begin(GID)
                .timeout(Duration.ofMinutes(1))
                .awaitPhase2(Duration.ofSeconds(20))
                .run(tx -> {
                    for (int i = 0; i < databases; i++) {
                        try (Statement statement = tx.connection(name(i)).createStatement()) {
                            statement.execute("INSERT INTO item VALUES ('" + GID + "')");
                        }
                    }
                    if (refused) {
                        tx.enlist(raw("unwilling"), new byte[0]);
                    }
                    return "value";
                });
        if (!process.isDead()) {
            Files.writeString(directory.resolve("answered"), outcome.getClass().getSimpleName());
            coordinator.close();
            log.close();
        }
    }

    static String name(int database) {
        return "db" + database;
    }

    static TwoPhase open(Path directory, int databases, FragileProcess process, TxnLog log) {
        TwoPhaseCoordinator.Builder builder = TwoPhaseCoordinator.builder()
                .log(process.around(log))
                .name("only")
                .lease(Duration.ofMinutes(1)) // it ends when the next process starts
                .scanEvery(Duration.ofMillis(100))
                .participant(
                        "unwilling",
                        call -> CompletableFuture.completedStage(
                                call.operation() == Operation.TRY
                                        ? new BranchReply.Refused(BranchReply.Code.BUSINESS, "not today")
                                        : new BranchReply.Done()));
        for (int i = 0; i < databases; i++) {
            builder.database(XaDatabase.of(name(i), process.around(database(directory, name(i)), () -> {})));
        }
        return builder.open();
    }

    static XADataSource database(Path directory, String name) {
        JdbcDataSource source = new JdbcDataSource();
        source.setURL("jdbc:h2:" + directory.resolve(name).toAbsolutePath() + ";WRITE_DELAY=0");
        source.setUser("sa");
        source.setPassword("");
        return source;
    }
}
