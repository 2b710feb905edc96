package io.coordkit.product.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.product.fixtures.Database;
import io.coordkit.testkit.QuickJvm;
import io.coordkit.testkit.server.EtcdServer;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Takes each quick start from its guide, builds it outside the repository with only the dependencies of the guide, and
 * runs it on empty servers. Only the servers' addresses are replaced, and MariaDB stands in for MySQL. One Maven builds
 * all projects.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class QuickStartCases {
    /** The JVM's options, and an installed etcd that is older than the guide's. */
    private static final String FROM_THIS_MACHINE = "(?m)^(NOTE: Picked up|WARNING: etcd at \\S+ has version).*\n";

    private final List<TestServer> servers = new ArrayList<>();
    private Path directory;

    /** The folder that has the manual in {@code docs}. */
    abstract Path root();

    final List<QuickStart> quickStarts() throws IOException {
        List<QuickStart> all = new ArrayList<>();
        for (String guide : List.of("locks.md", "ids.md", "transactions.md", "two-phase-commit.md")) {
            all.addAll(QuickStart.of(root().resolve("docs/guides/" + guide)));
        }
        return all;
    }

    @BeforeAll
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void buildTheProjects(@TempDir Path projects) throws Exception {
        directory = projects;
        for (QuickStart each : quickStarts()) {
            Path sources = Files.createDirectories(directory.resolve(each.name() + "/src/main/java"));
            Files.writeString(sources.resolve(each.name() + ".java"), each.programOn(() -> newServerFor(each)));
            Files.writeString(directory.resolve(each.name() + "/pom.xml"), pomOf(each));
        }
        OutsideBuilds.compileTogether(
                directory, quickStarts().stream().map(QuickStart::name).toList());
    }

    /** The POM imports no BOM, so that the guide's block must be enough. */
    private static String pomOf(QuickStart quickStart) throws IOException {
        return Files.readString(Path.of("src/test/outside/redis/pom.xml"))
                .replace("<artifactId>outside<", "<artifactId>" + quickStart.name() + "<")
                .replaceFirst(
                        "(?s)<dependencyManagement>.*</dependencies>",
                        "<dependencies>" + quickStart.dependencies() + "</dependencies>");
    }

    private String newServerFor(QuickStart quickStart) {
        if (quickStart.program().contains("jdbc:")) {
            return Database.MARIADB.createUrl();
        }
        TestServer server = quickStart.program().contains("etcd:") ? EtcdServer.start() : RedisServer.start();
        servers.add(server);
        return server.address();
    }

    @AfterAll
    void stopTheServers() {
        servers.forEach(TestServer::close);
    }

    @ParameterizedTest
    @MethodSource("quickStarts")
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void onEmptyServers_printsWhatTheGuideShows(QuickStart quickStart) throws Exception {
        Path project = directory.resolve(quickStart.name());
        String classPath = Files.readString(project.resolve("classpath")).strip();

        assertThat(OutsideBuilds.run(project, QuickJvm.command("-cp", "target/classes:" + classPath, quickStart.name()))
                        .replaceAll(FROM_THIS_MACHINE, ""))
                .matches(quickStart.outputPattern());
    }
}
