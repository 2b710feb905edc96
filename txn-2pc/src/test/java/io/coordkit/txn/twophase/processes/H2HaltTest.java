package io.coordkit.txn.twophase.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.TooLate;
import io.coordkit.testkit.txn.SharedHalt;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.core.FileTxnLog;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.twophase.FragileProcess;
import io.coordkit.txn.twophase.FragileProcess.Point;
import io.coordkit.txn.twophase.FragileProcess.Victim;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** H2 runs in its coordinator's process and dies with it. The next process finds all of a transaction or nothing. */
@Timeout(900)
@Tag("slow")
@Tag("platform")
class H2HaltTest {
    private static final int MAX_DATABASES = 3;
    private static final int AT_ONCE = 3;

    /** The calls of a transaction that commits, and of one that a participant refuses. */
    private static final List<String> COMMITTED =
            List.of("XAResource.end", "XAResource.prepare", "TxnLog.decide", "XAResource.commit", "TxnLog.finish");

    private static final List<String> REFUSED = List.of("XAResource.rollback");

    @TempDir
    private Path directory = Path.of("unset");

    /** A transaction, and the point at which its process halts. */
    private record Run(Path directory, Point fatal, int databases) {
        boolean isRefused() {
            return REFUSED.contains(fatal.what());
        }

        Stream<String> arguments() {
            return Stream.of(
                    directory.toString(),
                    fatal.what(),
                    Boolean.toString(fatal.after()),
                    Integer.toString(databases),
                    Boolean.toString(isRefused()));
        }
    }

    /** Each point before and after the call, with each number of databases. */
    private List<Run> runs() {
        List<Run> runs = new ArrayList<>();
        for (String what : Stream.concat(COMMITTED.stream(), REFUSED.stream()).toList()) {
            for (boolean after : new boolean[] {false, true}) {
                for (int databases = 1; databases <= MAX_DATABASES; databases++) {
                    Path home = directory.resolve("run-" + runs.size());
                    runs.add(new Run(home, new Point(what, after, Victim.PROCESS), databases));
                }
            }
        }
        return TestSize.everyNth(7, 0, runs);
    }

    private static List<String> names(int databases) {
        return IntStream.range(0, databases).mapToObj(H2HaltingProcess::name).toList();
    }

    private static void execute(Path home, String name, String sql) throws SQLException {
        try (Connection connection = connect(home, name);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static Connection connect(Path home, String name) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:h2:" + home.resolve(name).toAbsolutePath() + ";WRITE_DELAY=0", "sa", "");
    }

    private static boolean isWritten(Path home, String name) throws SQLException {
        try (Connection connection = connect(home, name);
                Statement statement = connection.createStatement();
                var rows = statement.executeQuery("SELECT id FROM item FOR UPDATE")) {
            return rows.next();
        }
    }

    @Test
    void wherever_itHalts() throws Exception {
        List<Callable<Boolean>> processes = SharedHalt.processes(runs()).stream()
                .<Callable<Boolean>>map(shared -> () -> halt(shared))
                .toList();
        assertThat(Crowd.share(processes, AT_ONCE, Duration.ofMinutes(TestSize.of(4, 12))))
                .containsOnly(true);
    }

    /** Halts a process at the points of these runs. Returns true if the next process has found all or nothing. */
    private static boolean halt(List<Run> runs) throws Exception {
        for (Run run : runs) {
            Files.createDirectory(run.directory());
            for (String each : names(run.databases())) {
                execute(run.directory(), each, "CREATE TABLE item (id VARCHAR(64) PRIMARY KEY)");
            }
        }
        Path output = runs.get(0).directory().resolve("output");
        String[] arguments = runs.stream().flatMap(Run::arguments).toArray(String[]::new);
        try (ChildJvm child = ChildJvm.start(H2HaltingProcess.class, output, arguments)) {
            assertThat(child.waitFor(Duration.ofMinutes(2)))
                    .as("%s", runs)
                    .isEqualTo(OptionalInt.of(SharedHalt.HALTED));
        }
        for (Run run : runs) {
            assertAllOrNothing(run);
        }
        return true;
    }

    private static void assertAllOrNothing(Run run) throws Exception {
        boolean committed = recover(run.directory(), run.databases());
        assertThat(committed && run.isRefused())
                .as("%s: committed what was refused", run)
                .isFalse();
        for (String each : names(run.databases())) {
            assertThat(isWritten(run.directory(), each)).as("%s: %s", run, each).isEqualTo(committed);
        }
        Path answer = run.directory().resolve("answered");
        assertThat(Files.exists(answer) ? Files.readString(answer) : "")
                .as("%s", run)
                .isIn("", "Unknown", committed ? "Committed" : run.isRefused() ? "Aborted" : "");
    }

    /** Whether the transaction is committed after everything has ended. */
    private static boolean recover(Path home, int databases) throws Exception {
        FragileProcess immortal = new FragileProcess(new Point("nothing", false, Victim.MESSAGE), 0);
        try (TxnLog log = FileTxnLog.open(home.resolve("log"));
                TwoPhase coordinator = H2HaltingProcess.open(home, databases, immortal, log)) {
            long end = System.nanoTime() + Duration.ofSeconds(30).toNanos();
            while (!coordinator.unfinished(1).isEmpty() || prepared(home, databases) > 0) {
                TooLate.check(end, "it ends");
                LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
            }
            return coordinator
                    .outcome(H2HaltingProcess.GID)
                    .filter(status -> status.state().isCommit())
                    .isPresent();
        }
    }

    private static int prepared(Path home, int databases) throws SQLException {
        int count = 0;
        for (String each : names(databases)) {
            try (Connection connection = connect(home, each);
                    Statement statement = connection.createStatement();
                    var rows = statement.executeQuery("SELECT 1 FROM INFORMATION_SCHEMA.IN_DOUBT")) {
                count += rows.next() ? 1 : 0;
            }
        }
        return count;
    }
}
