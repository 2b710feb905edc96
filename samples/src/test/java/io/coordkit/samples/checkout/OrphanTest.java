package io.coordkit.samples.checkout;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Processes that a killed checkout left behind do not disturb the next one. */
@Tag("slow")
@Tag("extended")
class OrphanTest {
    /** So many that a checkout is killed before it has placed all, even if this test stands still for a while. */
    private static final int TOO_MANY = 2_000;

    @TempDir
    private Path data = Path.of("unset");

    private PidFile pidFile(String name) {
        return new PidFile(data.resolve(name + ".pid"), data);
    }

    private ProcessHandle orphanedRedis() {
        return pidFile("redis").process().orElseThrow();
    }

    /** Leaves a Redis behind, as a killed checkout does. */
    private void leaveRedis() throws Exception {
        try (DataDirectory killed = DataDirectory.kept(data)) {
            RedisProcess.in(killed);
        }
    }

    /** Returns the output of the killed checkout. */
    private List<String> killCheckoutDuringTheRun(String prefix) throws InterruptedException {
        Path orders = Orders.file(data, prefix, TOO_MANY);
        Path log = data.resolve("order.log");
        Launched killed = Launched.checkout(data, data, orders);
        Launched.await(() -> !killed.isAlive()
                || (killed.out().stream().anyMatch(line -> line.startsWith("Redis "))
                        && Launched.lines(log).size() > 50));
        killed.kill();
        return killed.out();
    }

    private static void pause(ProcessHandle process) throws Exception {
        assertThat(new ProcessBuilder("kill", "-STOP", Long.toString(process.pid()))
                        .start()
                        .waitFor())
                .isZero();
    }

    @Test
    void orphanedRedis_isUsedAgain_andReplacedIfItDoesNotAnswer() throws Exception {
        leaveRedis();
        ProcessHandle orphan = orphanedRedis();
        try (DataDirectory directory = DataDirectory.kept(data)) {
            assertThat(RedisProcess.in(directory).description()).startsWith("Redis of an earlier run on port ");
            pause(orphan);
            try (RedisProcess redis = RedisProcess.in(directory)) {
                assertThat(redis.description()).startsWith("Redis started on port ");
                assertThat(orphan.isAlive()).as("the silent Redis").isFalse();
            }
        } finally {
            orphan.destroyForcibly();
        }
    }

    @Test
    @Tag("soak")
    void checkoutAfterAKilledOne_replacesItsSilentRedis_andBalances() throws Exception {
        leaveRedis();
        ProcessHandle redis = orphanedRedis();
        assertThat(killCheckoutDuringTheRun("A")).anyMatch(line -> line.startsWith("Redis of an earlier run on port "));
        assertThat(orphanedRedis()).as("Redis outlives its parent").isEqualTo(redis);

        pause(redis);
        Process stranger = stranger(PausedHolder.NAME);
        try {
            assertThat(RunHere.checkout(data, Orders.file(data, "A", 120)).assertBalanced())
                    .anyMatch(line -> line.startsWith("Redis started on port "));
            assertThat(redis.isAlive()).as("the silent Redis").isFalse();
            assertThat(pidFile("redis").read()).as("the new Redis was ended").isEmpty();
            assertThat(stranger.isAlive()).isTrue();
        } finally {
            stranger.destroyForcibly();
        }
    }

    @Test
    void processThatIsNotRedis_isNotEnded() throws Exception {
        Process stranger = stranger("redis");
        try (DataDirectory directory = DataDirectory.kept(data);
                RedisProcess redis = RedisProcess.in(directory)) {
            assertThat(redis.description()).startsWith("Redis started on port ");
            assertThat(stranger.isAlive()).isTrue();
        } finally {
            stranger.destroyForcibly();
        }
    }

    /** Starts a program that got the process ID of one of our processes, after ours was killed. */
    private Process stranger(String name) throws Exception {
        Process stranger = new ProcessBuilder("sleep", "300").start();
        pidFile(name).write(stranger.pid(), 1);
        return stranger;
    }
}
