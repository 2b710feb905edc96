package io.coordkit.txn.twophase.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.txn.SharedHalt;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.twophase.FragileProcess;
import io.coordkit.txn.twophase.FragileProcess.Point;
import io.coordkit.txn.twophase.FragileProcess.Victim;
import io.coordkit.txn.twophase.XaParticipant;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * H2 runs in its participant's process and dies with it. At whatever point that happens, the next process can commit
 * every branch that has voted yes, and roll back every branch.
 */
@Timeout(900)
@Tag("slow")
@Tag("platform")
class H2ParticipantHaltTest {
    private static final int AT_ONCE = 3;

    private static final List<List<String>> PLAYS = List.of(
            List.of("TRY", "CONFIRM"),
            List.of("TRY", "CANCEL"),
            List.of("CAN_COMMIT", "PRE_COMMIT", "CONFIRM"),
            List.of("CAN_COMMIT", "PRE_COMMIT", "CANCEL"));

    @TempDir
    private Path directory = Path.of("unset");

    /** The calls to a participant, and the point at which its process halts. */
    private record Run(Path home, List<String> operations, Point fatal) {
        Stream<String> arguments() {
            return Stream.of(
                    home.toString(), fatal.what(), Boolean.toString(fatal.after()), String.join(",", operations));
        }
    }

    private static List<String> points(List<String> operations) {
        List<String> points =
                new ArrayList<>(List.of("INSERT INTO coordkit_xa_guard", "XAResource.end", "XAResource.prepare"));
        points.add(operations.contains("CONFIRM") ? "XAResource.commit" : "XAResource.rollback");
        if (operations.contains("PRE_COMMIT")) {
            points.add("INSERT INTO coordkit_xa_three_phase");
            points.add("UPDATE coordkit_xa_three_phase");
            points.add("DELETE FROM coordkit_xa_three_phase");
        }
        return points;
    }

    private List<Run> runs(List<String> operations) {
        List<Point> points = points(operations).stream()
                .flatMap(what -> Stream.of(false, true).map(after -> new Point(what, after, Victim.PROCESS)))
                .toList();
        return TestSize.everyNth(3, operations.hashCode(), points).stream()
                .map(point -> new Run(directory.resolve(operations + " " + point), operations, point))
                .toList();
    }

    @Test
    void wherever_itHalts() throws Exception {
        List<Run> runs = PLAYS.stream().flatMap(play -> runs(play).stream()).toList();
        List<Callable<Boolean>> processes = SharedHalt.processes(runs).stream()
                .<Callable<Boolean>>map(shared -> () -> halt(shared))
                .toList();
        assertThat(Crowd.share(processes, AT_ONCE, Duration.ofMinutes(TestSize.of(4, 12))))
                .containsOnly(true);
    }

    /** Halts a process at the points of these runs. Returns whether the next process has completed them all. */
    private static boolean halt(List<Run> runs) throws Exception {
        for (Run run : runs) {
            Files.createDirectory(run.home());
            try (Connection connection = connect(run.home());
                    Statement statement = connection.createStatement()) {
                statement.execute("CREATE TABLE item (id VARCHAR(64))");
            }
        }
        Path output = runs.get(0).home().resolve("errors");
        String[] arguments = runs.stream().flatMap(Run::arguments).toArray(String[]::new);
        try (ChildJvm child = ChildJvm.start(H2HaltingParticipant.class, output, arguments)) {
            assertThat(child.waitFor(Duration.ofMinutes(2)))
                    .as("%s", runs)
                    .isEqualTo(OptionalInt.of(SharedHalt.HALTED));
        }
        for (Run run : runs) {
            complete(run);
        }
        return true;
    }

    private static void complete(Run run) throws Exception {
        Path home = run.home();
        List<String> operations = run.operations();
        Point fatal = run.fatal();
        boolean commit = operations.contains("CONFIRM") && Files.exists(home.resolve("answered"));
        FragileProcess immortal = new FragileProcess(new Point("nothing", false, Victim.MESSAGE), 0);
        try (XaParticipant<String> next = H2HaltingParticipant.open(home, immortal)) {
            for (int attempt = 2; attempt <= 3; attempt++) {
                assertThat(H2HaltingParticipant.ask(next, commit ? Operation.CONFIRM : Operation.CANCEL, attempt))
                        .as("%s, %s", fatal, operations)
                        .isEqualTo(new BranchReply.Done());
            }
        }
        try (Connection connection = connect(home);
                Statement statement = connection.createStatement();
                var rows = statement.executeQuery("SELECT (SELECT COUNT(*) FROM item),"
                        + " (SELECT COUNT(*) FROM INFORMATION_SCHEMA.IN_DOUBT)")) {
            rows.next();
            assertThat(rows.getInt(1)).as("%s, %s: written", fatal, operations).isEqualTo(commit ? 1 : 0);
            assertThat(rows.getInt(2)).as("%s, %s: prepared", fatal, operations).isZero();
        }
    }

    private static Connection connect(Path home) throws Exception {
        return DriverManager.getConnection(
                "jdbc:h2:" + home.resolve("left").toAbsolutePath() + ";WRITE_DELAY=0", "sa", "");
    }
}
