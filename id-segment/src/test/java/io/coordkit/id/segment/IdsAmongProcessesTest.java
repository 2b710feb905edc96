package io.coordkit.id.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.id.segment.GeneratorProcess.Arguments;
import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.server.MariaDbServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.h2.tools.Server;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks every ID that several processes issue. In {@code make soak}, they issue 10^9 IDs, whose {@link IdBitmap} takes
 * 125 MB, and are killed 1,000 times. {@code -Dcoordkit.soak.ids} and {@code -Dcoordkit.soak.kills} set other numbers.
 */
class IdsAmongProcessesTest {
    private static final int PROCESSES = TestSize.of(2, 4);
    private static final int THREADS = 8;
    private static final int KILL_STEP = 100;
    private static final int LANES = TestSize.of(3, 5);
    private static MariaDbServer server;

    @TempDir
    Path directory;

    private final List<Process> started = new ArrayList<>();

    @BeforeAll
    static void startServer() {
        server = MariaDbServer.start();
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @AfterEach
    void killAll() {
        started.forEach(Process::destroyForcibly);
    }

    @Test
    void millionIds_ofSeveralProcesses_areAllDifferent_inEachMode() throws Exception {
        issue(1_000_000, Duration.ofMinutes(4));
    }

    @Test
    @Tag("soak")
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void soak_billionIds_ofFourProcesses_areAllDifferent() throws Exception {
        long ids = Long.getLong("coordkit.soak.ids", 1_000_000_000);
        issue(ids / 2, Duration.ofHours(2));
    }

    /** Lets all processes issue this number of IDs in each mode. */
    private void issue(long ids, Duration limit) throws Exception {
        long each = ids / PROCESSES / THREADS;
        // All processes together reserve fewer unused IDs than they use.
        int step = (int) Math.max(1, ids / PROCESSES / (SegmentSupply.MAX_AHEAD + 4));
        Map<SegmentMode, IdBitmap> bitmaps = new EnumMap<>(SegmentMode.class);
        List<Arguments> generators = new ArrayList<>();
        for (SegmentMode mode : SegmentMode.values()) {
            Path file = directory.resolve(mode + ".bits");
            bitmaps.put(mode, IdBitmap.open(file, 2 * ids));
            String url = server.createDatabase("ids_" + mode + "_" + ids);
            generators.add(new Arguments(url, file, 2 * ids, mode, Duration.ofMinutes(1), step, THREADS, each));
        }
        long began = System.nanoTime();
        for (int i = 0; i < PROCESSES; i++) {
            started.add(Arguments.start(generators));
        }
        for (Process process : started) {
            assertThat(process.waitFor(limit.toNanos(), TimeUnit.NANOSECONDS))
                    .as("ended in time")
                    .isTrue();
            assertThat(process.exitValue()).isZero();
        }
        started.clear();

        bitmaps.forEach((mode, bitmap) -> {
            assertThat(bitmap.duplicates()).as("%s", mode).isZero();
            assertThat(bitmap.outOfBounds()).as("%s", mode).isZero();
            assertThat(bitmap.count()).as("%s", mode).isEqualTo(each * PROCESSES * THREADS);
        });
        System.out.printf(
                "%,d ids of %d processes with %d threads in each mode: all different, %,d ms%n",
                each * PROCESSES * THREADS, PROCESSES, THREADS, (System.nanoTime() - began) / 1_000_000);
    }

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void killedGenerators_repeatNoId_andLoseAtMostTheirReservedIds() throws Exception {
        kill(LANES);
    }

    @Test
    @Tag("soak")
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void soak_killedGenerators_repeatNoId_andLoseAtMostTheirReservedIds() throws Exception {
        kill(Integer.getInteger("coordkit.soak.kills", 1_000));
    }

    /** Uses an H2 server in this process, because its driver starts fastest. */
    private void kill(int kills) throws Exception {
        Server database =
                Server.createTcpServer("-tcpPort", "0", "-ifNotExists").start();
        try {
            String url = "jdbc:h2:tcp://127.0.0.1:" + database.getPort() + "/mem:kills" + kills
                    + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0";
            kill(kills, url);
        } finally {
            database.stop();
        }
    }

    private void kill(int kills, String url) throws Exception {
        Path file = directory.resolve("kills.bits");
        long bits = 1L << 28;
        IdBitmap bitmap = IdBitmap.open(file, bits);
        Arguments arguments =
                new Arguments(url, file, bits, SegmentMode.STRICT, Duration.ZERO, KILL_STEP, 2, Long.MAX_VALUE);
        Callable<Integer> lane = () -> {
            int done = 0;
            for (; done < kills / LANES; done++) {
                killUnderWay(Arguments.start(List.of(arguments)));
            }
            return done;
        };
        long began = System.nanoTime();
        int killed = Crowd.run(Collections.nCopies(LANES, lane), Duration.ofHours(1)).stream()
                .mapToInt(Integer::intValue)
                .sum();

        long reserved = maxId(url);
        long lost = reserved - bitmap.count();
        assertThat(bitmap.duplicates()).isZero();
        assertThat(bitmap.outOfBounds()).isZero();
        // Lost IDs: the current range, the next one, and IDs that two threads had received but not marked.
        assertThat(lost).isBetween(0L, killed * (2L * KILL_STEP + 2 * 100));
        System.out.printf(
                "%d kills: %,d ids, none twice, %,d lost, %,d ms%n",
                killed, bitmap.count(), lost, (System.nanoTime() - began) / 1_000_000);
    }

    private static void killUnderWay(Process process) throws IOException, InterruptedException {
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            assertThat(output.readLine()).isEqualTo("under way");
            // A random delay, so that the process is killed at any point of its work.
            assertThat(process.waitFor(ThreadLocalRandom.current().nextInt(30), TimeUnit.MILLISECONDS))
                    .isFalse();
        } finally {
            process.destroyForcibly();
        }
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
    }

    private static long maxId(String url) throws SQLException, IOException {
        try (Connection connection = DriverManager.getConnection(url);
                ResultSet row = connection.createStatement().executeQuery("SELECT max_id FROM id_generator")) {
            assertThat(row.next()).isTrue();
            return row.getLong(1);
        }
    }
}
