package io.coordkit.txn.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.TooLate;
import io.coordkit.testkit.txn.SharedHalt;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The same with processes that halt at each moment of each kind of append, on real files. The next process finds all or
 * nothing, and what the dead process had answered.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("slow")
@Tag("extended")
class HaltMatrixTest {
    private static final int AT_ONCE = 3;
    private static final int ATTEMPTS = 3;

    @TempDir
    private Path directory = Path.of("unset");

    @Test
    void whereverTheProcessHalts_itIsAllOrNothing() throws Exception {
        List<CrashPoint> points = TestSize.everyNth(
                3,
                0,
                CrashPoint.all().stream()
                        .filter(point -> point.what().startsWith("append"))
                        .toList());
        AtomicInteger number = new AtomicInteger();
        List<Callable<Integer>> processes = SharedHalt.processes(points).stream()
                .map(shared -> (Callable<Integer>) () -> {
                    Path home = directory.resolve("process-" + number.incrementAndGet());
                    for (int attempt = 1; !halts(shared, home.resolve("attempt-" + attempt)); attempt++) {
                        // A process that was paused for long can take another course, and never reach a point.
                        if (attempt == ATTEMPTS) {
                            throw new TooLate("Not reached in " + ATTEMPTS + " runs: one of " + shared, null);
                        }
                    }
                    return shared.size();
                })
                .toList();
        int done = Crowd.share(processes, AT_ONCE, Duration.ofMinutes(8)).stream()
                .mapToInt(Integer::intValue)
                .sum();
        System.out.printf("Halted at %d points of the log's appends%n", done);
        assertThat(done).isEqualTo(points.size()).isPositive();
    }

    private static Scenario scenario(CrashPoint point) {
        for (Scenario scenario : Scenario.values()) {
            if (CrashMatrixTest.passed(scenario, HaltingProcess.BRANCHES)
                    .containsKey(SimulatedProcess.key(point.what(), point.moment()))) {
                return scenario;
            }
        }
        throw new AssertionError("no scenario passes " + point);
    }

    /** Runs a process and recovers what it has left. Returns whether it has halted at all points. */
    private static boolean halts(List<CrashPoint> points, Path directory) throws IOException {
        List<String> arguments = new ArrayList<>();
        for (CrashPoint point : points) {
            Path home = home(directory, point);
            Files.createDirectories(home);
            arguments.addAll(List.of(
                    home.toString(),
                    scenario(point).name(),
                    point.what(),
                    point.moment().name()));
        }
        boolean halted;
        try (ChildJvm child =
                ChildJvm.start(HaltingProcess.class, directory.resolve("output"), arguments.toArray(String[]::new))) {
            halted = child.waitFor(Duration.ofMinutes(2)).equals(OptionalInt.of(SharedHalt.HALTED));
        }
        for (CrashPoint point : points) {
            recover(point, home(directory, point));
        }
        return halted;
    }

    private static Path home(Path directory, CrashPoint point) {
        return directory.resolve(point.what() + " " + point.moment());
    }

    private static void recover(CrashPoint point, Path home) throws IOException {
        Path answer = home.resolve("answered");
        String answered = Files.exists(answer) ? Files.readString(answer) : "";
        try (SimulatedCluster cluster = HaltingProcess.cluster(home, point, 0, () -> {})) {
            cluster.recover();
            if (answered.equals("Committed") || answered.equals("Aborted")) {
                assertThat(cluster.isCommitted())
                        .as("%s: answered %s", point, answered)
                        .isEqualTo(answered.equals("Committed"));
            }
        }
    }
}
