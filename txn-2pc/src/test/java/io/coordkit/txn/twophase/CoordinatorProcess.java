package io.coordkit.txn.twophase;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.core.SqlTxnLog;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Scanner;
import org.postgresql.ds.PGSimpleDataSource;

/** A coordinator for the databases of {@link LastResourceFixture}. It also runs on the jars of the last release. */
final class CoordinatorProcess {
    private CoordinatorProcess() {}

    /**
     * Arguments: the coordinator's name, and the URLs of the log and of both databases. Obeys the lines "run GID" and
     * "resolve GID". A body ends at the next line.
     */
    public static void main(String[] args) throws Exception {
        PGSimpleDataSource log = new PGSimpleDataSource();
        log.setUrl(args[1]);
        Scanner commands = new Scanner(System.in, UTF_8);
        try (TwoPhase coordinator = TwoPhaseCoordinator.builder()
                .log(SqlTxnLog.using(log))
                .name(args[0])
                .lease(Duration.ofSeconds(15)) // it claims after each renewal, and the tests wait 20 s for that
                .scanEvery(Duration.ofMillis(200))
                .database(XaDatabase.of("shop", XaSources.of(args[2])))
                .database(XaDatabase.of("other", XaSources.of(args[3])))
                .open()) {
            System.out.println("open, from " + TwoPhaseCoordinator.class.getResource("TwoPhaseCoordinator.class"));
            while (commands.hasNext()) {
                String command = commands.next();
                String gid = commands.next();
                if (command.equals("run")) {
                    run(coordinator, gid, commands);
                } else {
                    System.out.println(gid + " is committed: "
                            + coordinator.resolve(gid).state().isCommit());
                }
            }
        }
    }

    private static void run(TwoPhase coordinator, String gid, Scanner commands) throws InterruptedException {
        System.out.println(coordinator
                .begin(gid)
                .timeout(Duration.ofSeconds(50))
                .run(tx -> {
                    for (String database : List.of("shop", "other")) {
                        try (Statement statement = tx.connection(database).createStatement()) {
                            statement.execute("INSERT INTO item VALUES ('" + gid + "')");
                        }
                    }
                    System.out.println(gid + " is written");
                    return commands.next();
                }));
    }
}
