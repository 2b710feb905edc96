package io.coordkit.testkit.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.coordkit.testkit.internal.MissingServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.api.util.ClearSystemProperty;
import org.junit.jupiter.api.util.SetSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.junit.platform.testkit.engine.Events;

/** What happens to tests on a machine that lacks their servers. */
@Isolated // changes a system property that other tests read
@SetSystemProperty(key = MissingServer.SKIP, value = "true")
class MissingServersTest {
    private static Events run(Class<?> tests) {
        return EngineTestKit.engine("junit-jupiter")
                .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
                .selectors(selectClass(tests))
                .execute()
                .allEvents();
    }

    private static Path missing() {
        throw new MissingServer("no etcd");
    }

    @ParameterizedTest
    @ValueSource(
            classes = {InField.class, BeforeAllTests.class, BeforeEachTest.class, AsParameter.class, Wrapped.class})
    void aMissingServer_skipsTheTestWithTheReason(Class<?> tests) {
        Events events = run(tests);

        assertThat(events.failed().list()).isEmpty();
        assertThat(events.aborted().map(event -> event.getRequiredPayload(TestExecutionResult.class)))
                .singleElement()
                .satisfies(result ->
                        assertThat(result.getThrowable().orElseThrow()).hasMessage("no etcd"));
    }

    static class InField {
        final Path server = missing();

        @Test
        void test() {}
    }

    static class BeforeAllTests {
        @BeforeAll
        static void start() {
            missing();
        }

        @Test
        void test() {}
    }

    static class BeforeEachTest extends FailingCleanUp {
        @BeforeEach
        void start() {
            missing();
        }
    }

    static class AsParameter {
        @RegisterExtension
        static final ServerParameters NONE = new ServerParameters(Map.of(EtcdServer.class, servers -> missing()));

        @Test
        void test(EtcdServer etcd) {}
    }

    static class Wrapped {
        @Test
        void test() {
            CompletableFuture.supplyAsync(MissingServersTest::missing).join();
        }
    }

    @Test
    void aMissingServerInAStaticField_skipsTheClass() {
        Events events = run(InStaticField.class);

        assertThat(events.failed().list()).isEmpty();
        assertThat(events.skipped().map(event -> event.getRequiredPayload(String.class)))
                .containsExactly("no etcd");
    }

    static class InStaticField {
        static final Path SERVER = missing();

        @Test
        void test() {}
    }

    @Test
    @ClearSystemProperty(key = MissingServer.SKIP)
    void inOtherProjects_aMissingServerIsAFailure() {
        assertThatIllegalStateException().isThrownBy(() -> InstalledPrograms.find("no-such-server", "its-package"));
    }

    @ParameterizedTest
    @ValueSource(classes = {BrokenServer.class, FailingCleanUp.class})
    void anyOtherFailure_stillFailsTheTest(Class<?> tests) {
        assertThat(run(tests).failed().list()).hasSize(1);
    }

    static class BrokenServer {
        @Test
        void test() {
            throw new IllegalStateException("etcd did not start");
        }
    }

    static class FailingCleanUp {
        @Test
        void test() {}

        @AfterEach
        void close() {
            throw new IllegalStateException("nothing was opened");
        }
    }

    @Test
    void withTheSourceNone_evenAServerThatMustBeAProcessIsMissing() {
        ServerSources none = new ServerSources(
                ServerSource.order("none"), Optional::of, kind -> Optional.empty(), kind -> Optional.empty());

        assertThat(none.given(ServerKind.ETCD)).isEmpty();
        assertThatThrownBy(() -> none.inContainer(ServerKind.ETCD, "--cert-file", "/tmp/server.pem"))
                .isInstanceOf(MissingServer.class)
                .hasMessageContaining("coordkit.servers is none");
    }

    @Test
    void zooKeepersJars_areFoundBesideItsLinkedScript(@TempDir Path directory) throws IOException {
        Path home = directory.toRealPath().resolve("zookeeper");
        for (String folder : List.of("bin", "lib", "libexec")) {
            Files.createDirectories(home.resolve(folder));
        }
        Path script = Files.createFile(home.resolve("bin/zkServer"));
        Path link = Files.createSymbolicLink(directory.resolve("zkServer"), script);
        assertThat(ZooKeeperJars.beside(link)).isEmpty();

        Files.createFile(home.resolve("libexec/zookeeper-3.9.4.jar"));
        assertThat(ZooKeeperJars.beside(link)).contains(home + "/libexec/*");
    }
}
