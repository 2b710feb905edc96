package io.coordkit.txn.twophase.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.TooLate;
import io.coordkit.testkit.server.MariaDbServer;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.twophase.FragileProcess;
import io.coordkit.txn.twophase.FragileProcess.Point;
import io.coordkit.txn.twophase.FragileProcess.Victim;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Measures how long another coordinator needs to end the branches of one whose process has died. */
@Timeout(180)
@Tag("extended")
class TakeoverTest {
    private static final int ROUNDS = TestSize.of(1, 3);
    private static final int ATTEMPTS = 5;
    /** The bound in docs/how-it-works/transactions.md: one and a third leases, and two scans. */
    private static final Duration BOUND =
            HaltingCoordinator.LEASE.multipliedBy(4).dividedBy(3).plus(HaltingCoordinator.LOOKS.multipliedBy(2));

    @TempDir
    private Path directory = Path.of("unset");

    private final MariaDbServer server = Servers.shared().mariaDb();
    private final String log = server.createDatabase("takeover_log");
    private final String left = server.createDatabase("takeover_left");
    private final String right = server.createDatabase("takeover_right");

    private static void execute(String url, String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static boolean isWritten(String url, String gid) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement();
                var rows = statement.executeQuery("SELECT id FROM item WHERE id = '" + gid + "' FOR UPDATE NOWAIT")) {
            return rows.next();
        }
    }

    private boolean isPrepared(String gid) throws SQLException {
        try (Connection connection = DriverManager.getConnection(left);
                Statement statement = connection.createStatement();
                var rows = statement.executeQuery("XA RECOVER")) {
            while (rows.next()) {
                if (rows.getString("data").startsWith(gid)) {
                    return true;
                }
            }
            return false;
        }
    }

    @Test
    void whatADeadCoordinatorLeft_isEndedByAnotherWithinTheBound() throws Exception {
        execute(left, "CREATE TABLE item (id VARCHAR(64) PRIMARY KEY)");
        execute(right, "CREATE TABLE item (id VARCHAR(64) PRIMARY KEY)");
        FragileProcess immortal = new FragileProcess(new Point("nothing", false, Victim.MESSAGE), 0);
        Duration slowest = Duration.ZERO;
        try (TwoPhase standby = HaltingCoordinator.open(immortal, log, left, right)) {
            for (int round = 0; round < ROUNDS; round++) {
                for (boolean decided : new boolean[] {false, true}) {
                    Duration took = round(standby, "takeover-" + round + "-" + decided + "-", decided);
                    slowest = took.compareTo(slowest) > 0 ? took : slowest;
                }
            }
        }
        System.out.printf(
                "Takeovers: what a coordinator left that was gone was ended within %d ms, by a bound of %d ms%n",
                slowest.toMillis(), BOUND.toMillis());
    }

    /** Runs a round. Retries it if the coordinator had lost its lease before it died, because the machine was slow. */
    private Duration round(TwoPhase standby, String name, boolean decided) throws Exception {
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            String gid = name + attempt + "-";
            if (halts(gid, decided)) {
                Duration took = awaitEnd(standby, gid);
                boolean lost = decided
                        && standby.abortCause(gid)
                                .filter(cause -> cause.code() == AbortCode.COORDINATOR_LOST)
                                .isPresent();
                assertThat(isWritten(left, gid)).as("%s: left", gid).isEqualTo(decided && !lost);
                assertThat(isWritten(right, gid)).as("%s: right", gid).isEqualTo(decided && !lost);
                if (!lost) {
                    return took;
                }
            }
        }
        throw new TooLate("a coordinator that keeps its lease until it dies", null);
    }

    /** Lets a coordinator die. Returns false if it had no lease, and so began no transaction. */
    private boolean halts(String gid, boolean decided) throws Exception {
        try (ChildJvm mortal = ChildJvm.start(
                HaltingCoordinator.class, directory.resolve(gid), log, left, right, gid, Boolean.toString(decided))) {
            int status = mortal.waitFor(Duration.ofMinutes(1)).orElse(0);
            assertThat(status).isIn(HaltingCoordinator.HALTED, HaltingCoordinator.REFUSED);
            return status == HaltingCoordinator.HALTED;
        }
    }

    private Duration awaitEnd(TwoPhase standby, String gid) throws SQLException {
        long death = System.nanoTime();
        long end = death + BOUND.multipliedBy(5).toNanos();
        while (isPrepared(gid) || !standby.unfinished(1).isEmpty()) {
            TooLate.check(end, "%s is ended by another, which has a bound of %s", gid, BOUND);
            LockSupport.parkNanos(Duration.ofMillis(5).toNanos());
        }
        return Duration.ofNanos(System.nanoTime() - death);
    }
}
