package io.coordkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.server.Servers;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Processes of two releases and the current version issue ids from the same stores. No id is issued twice. */
@Tag("compatibility")
class IdsSideBySideTest {
    private static final Duration LONG_ENOUGH = Duration.ofMinutes(4);
    private static final int PROCESSES = TestSize.of(3, 6);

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

    private Path ids(int process) {
        return directory.resolve("ids").resolve("of-" + process);
    }

    private Path output(int process) {
        return directory.resolve("output-" + process);
    }

    private Path write(Map<String, Map<String, String>> tags) throws Exception {
        Properties properties = new Properties();
        tags.forEach((tag, settings) -> {
            String prefix = "coordkit.ids." + tag + ".";
            properties.setProperty(prefix + "type", tag.startsWith("worker") ? "snowflake" : "segment");
            settings.forEach((key, value) -> properties.setProperty(prefix + key, value));
        });
        Path file = directory.resolve("settings.properties");
        try (Writer writer = Files.newBufferedWriter(file)) {
            properties.store(writer, null);
        }
        return file;
    }
}
