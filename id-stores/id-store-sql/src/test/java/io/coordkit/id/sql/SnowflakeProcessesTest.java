package io.coordkit.id.sql;

import static io.coordkit.testkit.Patiently.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.WorkerLeaseLostException;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.snowflake.SnowflakeIds;
import io.coordkit.id.snowflake.SnowflakeOptions;
import io.coordkit.id.spi.WorkerRecords.Entry;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.server.MariaDbServer;
import io.coordkit.testkit.server.UrlDataSource;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs Snowflake generators in separate processes on a real database, and pauses or kills them. Checks every ID. In
 * {@code make soak}, they issue 10^9 IDs, and are killed 1,000 times. {@code -Dcoordkit.soak.ids} and
 * {@code -Dcoordkit.soak.kills} set other numbers.
 */
@Tag("extended")
class SnowflakeProcessesTest {
    private static final Duration WINDOW = Duration.ofSeconds(1);
    private static final Duration MAX_WAIT = Duration.ofMinutes(2);
    private static final int AT_ONCE = 3;
    private static final int SOME_BYTES = 4_096;
    private static MariaDbServer server;

    @TempDir
    Path directory;

    @BeforeAll
    static void startServer() {
        server = MariaDbServer.start();
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    private static WorkerTable table(String url) {
        DataSource source = new UrlDataSource(url);
        return SqlWorkerLeases.table(IdDatabase.of(source, Optional.empty()), source, "The database");
    }

    @Test
    void generatorPausedPastItsLease_repeatsNoId_andContinuesWithAnotherNumber() throws Exception {
        String url = server.createDatabase("zombie");
        SqlWorkerLeases.connect(url, new Properties()).close();
        WorkerTable table = table(url);
        IdAudit audit = new IdAudit();
        Path output = directory.resolve("ids");
        try (ChildJvm child = writer(url, output);
                WorkerLeaseSource source = SqlWorkerLeases.connect(url, new Properties())) {
            await("ids of the child", MAX_WAIT, () -> size(output) > SOME_BYTES);
            child.pause();
            await(
                    "the end of its lease",
                    MAX_WAIT,
                    () -> table.readAll("zombie", WINDOW).entries().stream().noneMatch(entry -> entry.taken()));
            Entry given = table.readAll("zombie", WINDOW).entries().get(0);
            SnowflakeOptions options =
                    SnowflakeOptions.DEFAULTS.withWindow(WINDOW).withPatience(Duration.ofMinutes(1));
            try (SnowflakeIds taker = SnowflakeIds.leased("zombie", source, options, CoordObserver.NONE)) {
                assertThat(taker.worker()).isEqualTo(given.worker());
                issue(taker, audit, 10_000);
                long written = size(output);
                child.resume();
                issue(taker, audit, 10_000);
                await("further ids of the child", MAX_WAIT, () -> size(output) > written + SOME_BYTES);
                child.kill9();
                issue(taker, audit, 10_000);
            }
            IdAudit zombie = new IdAudit();
            readAll(zombie, List.of(output));
            assertThat(zombie.workers()).hasSizeGreaterThan(1);
            assertThat(Objects.requireNonNull(zombie.workers().get(given.worker()))
                            .latest())
                    .as("no id with the lost number is after its reserved time")
                    .isBeforeOrEqualTo(given.record().reservedUntil());
        }
        readAll(audit, List.of(output));
        audit.assertWithin(table, "zombie");
    }

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void killedProcesses_repeatNoId() throws Exception {
        killLoop("kills", 3);
    }

    @Test
    @Tag("soak")
    @Timeout(value = 4, unit = TimeUnit.HOURS)
    void killedProcesses_repeatNoId_inAThousandKills() throws Exception {
        killLoop("manykills", Integer.getInteger("coordkit.soak.kills", 1_000));
    }

    private void killLoop(String name, int kills) throws Exception {
        String url = server.createDatabase(name);
        SqlWorkerLeases.connect(url, new Properties()).close();
        List<Path> outputs = new ArrayList<>();
        List<ChildJvm> running = new ArrayList<>();
        try {
            for (int i = 0; i < kills; i++) {
                while (running.size() < Math.min(AT_ONCE, kills - i)) {
                    Path output = directory.resolve("ids" + outputs.size());
                    outputs.add(output);
                    running.add(writer(url, output));
                }
                Path oldest = outputs.get(outputs.size() - running.size());
                await("ids of process " + i, MAX_WAIT, () -> size(oldest) > SOME_BYTES);
                running.remove(0).kill9();
            }
        } finally {
            running.forEach(ChildJvm::close);
        }
        IdAudit audit = new IdAudit();
        readAll(audit, outputs);
        audit.assertWithin(table(url), name);
        System.out.printf(
                "%d processes killed, %d ids of %d worker numbers, none twice%n",
                kills, audit.count(), audit.workers().size());
    }

    @Test
    void idsOfTwoProcessesWithEightThreadsEach_areAllDifferent() throws Exception {
        manyIds("many", 2, 400_000);
    }

    @Test
    @Tag("soak")
    @Timeout(value = 4, unit = TimeUnit.HOURS)
    void idsOfFourProcessesWithEightThreadsEach_areAllDifferent_amongABillion() throws Exception {
        manyIds("verymany", 4, Long.getLong("coordkit.soak.ids", 1_000_000_000));
    }

    private static void manyIds(String name, int processes, long count) throws Exception {
        int batch = 1_000;
        String url = server.createDatabase(name);
        SqlWorkerLeases.connect(url, new Properties()).close();
        IdAudit audit = new IdAudit();
        long began = System.nanoTime();
        List<Callable<Integer>> readers = Stream.generate(() -> (Callable<Integer>) () -> {
                    try (ChildJvm child = ChildJvm.startPiped(
                            SnowflakeWriter.class,
                            url,
                            name,
                            "5000",
                            Long.toString(count / processes),
                            "8",
                            Integer.toString(batch))) {
                        audit.read(child.output());
                        return child.waitFor(MAX_WAIT).orElse(-1);
                    }
                })
                .limit(processes)
                .toList();

        assertThat(Crowd.run(readers, Duration.ofHours(1)))
                .as("status of each process")
                .containsOnly(0);
        assertThat(audit.count()).isEqualTo(count);
        // A process that finished early has released its number, and one that started late may have taken it.
        assertThat(audit.workers()).hasSizeBetween(1, processes);
        audit.assertWithin(table(url), name);
        System.out.printf(
                "%d ids of %d processes, none twice, in %d ms%n",
                count, processes, (System.nanoTime() - began) / 1_000_000);
    }

    private static ChildJvm writer(String url, Path output) {
        String tag = url.substring(url.lastIndexOf('/') + 1, url.indexOf('?'));
        return ChildJvm.start(
                SnowflakeWriter.class, output, url, tag, Long.toString(WINDOW.toMillis()), "0", "1", "64");
    }

    private static void issue(SnowflakeIds ids, IdAudit audit, int count) {
        for (int i = 0; i < count; i++) {
            audit.add(next(ids));
        }
    }

    /** Retries rejected calls, because a busy machine may delay a renewal. Fails if the lease is lost. */
    private static long next(SnowflakeIds ids) {
        long end = System.nanoTime() + MAX_WAIT.toNanos();
        while (true) {
            try {
                return ids.next();
            } catch (WorkerLeaseLostException e) {
                throw e;
            } catch (IdUnavailableException e) {
                if (System.nanoTime() > end) {
                    throw e;
                }
            }
        }
    }

    private static void readAll(IdAudit audit, List<Path> outputs) throws IOException {
        for (Path output : outputs) {
            try (InputStream in = new BufferedInputStream(Files.newInputStream(output))) {
                audit.read(in);
            }
        }
    }

    private static long size(Path file) {
        try {
            return Files.exists(file) ? Files.size(file) : 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
