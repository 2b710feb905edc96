package io.coordkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.id.snowflake.SnowflakeIds;
import io.coordkit.id.spi.WorkerRecords;
import io.coordkit.observe.CoordEvent;
import io.coordkit.observe.CoordObserver;
import io.coordkit.product.fixtures.Database;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.internal.ReleasedJars;
import io.coordkit.testkit.server.Servers;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Processes of the last release and of the current version issue IDs from the same stores. No ID is issued twice. */
@Tag("compatibility")
class IdsSideBySideTest {
    private static final Duration LONG_ENOUGH = Duration.ofMinutes(4);
    private static final Duration WINDOW = Duration.ofSeconds(3);
    private static final int PROCESSES = TestSize.of(2, 6);

    @TempDir
    private Path directory;

    @Test
    void noId_isIssuedTwice() throws Exception {
        String database = Database.MARIADB.createUrl();
        String postgreSql = Database.POSTGRESQL.createUrl();
        String redis = Servers.shared().redis().uri();
        String etcd = "etcd://" + Servers.shared().etcd().address();
        Map<String, Map<String, String>> tags = new TreeMap<>(Map.of(
                "worker-sql", Map.of("worker-store", database),
                "worker-postgresql", Map.of("worker-store", postgreSql),
                "worker-redis", Map.of("worker-store", redis),
                "worker-etcd", Map.of("worker-store", etcd),
                "worker-zookeeper",
                        Map.of(
                                "worker-store",
                                "zk://" + Servers.shared().zooKeeper().address()),
                "range-sql", Map.of("store", database, "step", "10"),
                "range-postgresql", Map.of("store", postgreSql, "step", "10"),
                "range-etcd", Map.of("store", etcd, "step", "10"),
                "range-redis", Map.of("store", redis, "step", "10", "floor", database)));
        Path settings = write(tags);
        Files.createDirectory(ids(0).getParent());

        List<ChildJvm> processes = new ArrayList<>();
        try {
            for (int i = 0; i < PROCESSES; i++) {
                List<String> arguments =
                        new ArrayList<>(List.of(settings.toString(), ids(i).toString(), Integer.toString(PROCESSES)));
                arguments.addAll(tags.keySet());
                String classPath = Released.classPathInTurn(i);
                processes.add(
                        ChildJvm.startOn(classPath, IdProcess.class, output(i), arguments.toArray(String[]::new)));
            }
            for (int i = 0; i < PROCESSES; i++) {
                assertThat(processes.get(i).waitFor(LONG_ENOUGH))
                        .as(() -> "exit code of a process that issues ids")
                        .hasValue(0);
            }
        } finally {
            processes.forEach(ChildJvm::close);
        }

        List<String> issued = new ArrayList<>();
        for (int i = 0; i < PROCESSES; i++) {
            issued.addAll(Files.readAllLines(ids(i)));
        }
        assertThat(issued)
                .hasSize(PROCESSES * IdProcess.STARTS * IdProcess.IDS * tags.size())
                .doesNotHaveDuplicates();
    }

    @Test
    void generatorWhoseNumberAReleasedProcessHasTaken_continues_onEveryStore() throws Exception {
        Map<String, Map<String, String>> tags = new TreeMap<>();
        Map.of(
                        "worker-lost-sql", Database.MARIADB.createUrl(),
                        "worker-lost-postgresql", Database.POSTGRESQL.createUrl(),
                        "worker-lost-redis", Servers.shared().redis().uri(),
                        "worker-lost-etcd", "etcd://" + Servers.shared().etcd().address(),
                        "worker-lost-zookeeper",
                                "zk://" + Servers.shared().zooKeeper().address())
                .forEach((tag, store) -> tags.put(tag, Map.of("worker-store", store, "window", WINDOW.toString())));
        Files.createDirectory(ids(0).getParent());
        List<String> arguments = new ArrayList<>(List.of(write(tags).toString(), ids(0).toString(), "2"));
        arguments.addAll(tags.keySet());
        RenewalGate renewals = new RenewalGate();
        List<String> issued = new ArrayList<>();

        CoordkitConfig config = CoordkitConfig.fromProperties(properties(tags));
        try (Coordkit kit = IdProcess.withRetries(() -> Coordkit.open(config, renewals))) {
            Map<String, Long> before = new TreeMap<>();
            for (String tag : tags.keySet()) {
                before.put(tag, IdProcess.withRetries(kit.ids(tag)::next));
            }
            renewals.isShut = true;
            Patiently.await(
                    "the leases expire",
                    LONG_ENOUGH,
                    () -> renewals.stopped.size() == tags.size()
                            && tags.keySet().stream()
                                    .flatMap(tag -> ((SnowflakeIds) kit.ids(tag)).view().workers().stream())
                                    .noneMatch(WorkerRecords.Entry::taken));
            try (ChildJvm released = ChildJvm.startOn(
                    ReleasedJars.classPath(), IdProcess.class, output(0), arguments.toArray(String[]::new))) {
                Patiently.await("the released process has its numbers", LONG_ENOUGH, () -> Files.exists(ids(0)));
                renewals.isShut = false;
                Patiently.await("all losses are noticed", LONG_ENOUGH, () -> renewals.lost.size() == tags.size());
                for (String tag : tags.keySet()) {
                    assertThat(IdProcess.withRetries(kit.ids(tag)::next)).isGreaterThan(before.get(tag));
                }
                Files.createFile(ids(1)); // the released process begins to issue IDs
                for (int i = 0; i < 10 * IdProcess.IDS; i++) {
                    for (String tag : tags.keySet()) {
                        issued.add(tag + " " + IdProcess.withRetries(kit.ids(tag)::next));
                    }
                }
                assertThat(released.waitFor(LONG_ENOUGH)).hasValue(0);
            }
        }
        issued.addAll(Files.readAllLines(ids(0)));
        assertThat(issued).doesNotHaveDuplicates();
    }

    /** Stops the threads that renew worker IDs, as a pause of the process would. */
    private static final class RenewalGate implements CoordObserver {
        final Set<String> stopped = ConcurrentHashMap.newKeySet();
        final Set<String> lost = ConcurrentHashMap.newKeySet();
        volatile boolean isShut;

        @Override
        public void on(CoordEvent event) {
            if (event instanceof CoordEvent.WorkerLeaseLost loss) {
                lost.add(loss.tag());
            } else if (isShut && event instanceof CoordEvent.WorkerLeaseRenewed renewal) {
                stopped.add(renewal.tag());
                Patiently.await("the pause ends", LONG_ENOUGH, () -> !isShut);
            }
        }
    }

    private Path ids(int process) {
        return directory.resolve("ids").resolve("of-" + process);
    }

    private Path output(int process) {
        return directory.resolve("output-" + process);
    }

    private static Properties properties(Map<String, Map<String, String>> tags) {
        Properties properties = new Properties();
        tags.forEach((tag, settings) -> {
            String prefix = "coordkit.ids." + tag + ".";
            properties.setProperty(prefix + "type", tag.startsWith("worker") ? "snowflake" : "segment");
            settings.forEach((key, value) -> properties.setProperty(prefix + key, value));
        });
        return properties;
    }

    private Path write(Map<String, Map<String, String>> tags) throws Exception {
        Path file = directory.resolve("settings.properties");
        try (Writer writer = Files.newBufferedWriter(file)) {
            properties(tags).store(writer, null);
        }
        return file;
    }
}
