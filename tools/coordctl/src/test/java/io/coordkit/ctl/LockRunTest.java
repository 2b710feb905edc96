package io.coordkit.ctl;

import static io.coordkit.ctl.CtlProcess.MAX_WAIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.TcpProxy;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real commands under locks in PostgreSQL. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("extended")
class LockRunTest {
    /** Ignores SIGTERM, and has a child and an orphan that do the same. It writes the IDs of all three. */
    private static final String STUBBORN = "trap '' TERM; orphan=$(sleep 600 >/dev/null & echo $!); sleep 600 &"
            + " echo $$ $! $orphan >ids.new; mv ids.new ids; wait";

    private static final String TTL = "--set=coordkit.locks.ttl=24s";

    private static PostgreSqlServer server;
    private static String uri;
    private static LockClient other;

    private final String name = UUID.randomUUID().toString();
    private final Path folder;

    LockRunTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @BeforeAll
    static void open() throws InterruptedException {
        server = Servers.shared().postgreSql();
        uri = server.createDatabase("ctl_lock_run");
        other = Patiently.open(() -> Locks.open(uri));
        other.mutex("creates the table").acquire(MAX_WAIT).close();
    }

    @AfterAll
    static void close() {
        if (other != null) {
            other.close();
        }
    }

    private String[] arguments(String store, String script, String... options) {
        // The streams of a test's JVM belong to the build.
        String quiet = "exec </dev/null >/dev/null 2>&1; cd '" + folder + "'; " + script;
        return Stream.of(
                        List.of("--uri", store, "lock", "run", name),
                        List.of(options),
                        List.of("--", "sh", "-c", quiet))
                .flatMap(List::stream)
                .toArray(String[]::new);
    }

    private CtlProcess process(String script, String... options) throws IOException {
        return CtlProcess.start(folder, Map.of(), arguments(uri, script, options));
    }

    private CompletableFuture<Ctl> inThisJvm(String store, String script, String... options) {
        return CompletableFuture.supplyAsync(
                () -> Ctl.run(arguments(store, script, options)), task -> new Thread(task).start());
    }

    private List<String> awaitIds() {
        Patiently.await("the job's start", MAX_WAIT, () -> Files.exists(folder.resolve("ids")));
        return List.of(CtlProcess.read(folder.resolve("ids")).strip().split(" ", -1));
    }

    private static boolean isRunning(String id) {
        try {
            return !Files.readString(Path.of("/proc", id, "stat"), StandardCharsets.ISO_8859_1)
                    .contains(") Z ");
        } catch (IOException e) {
            return ProcessHandle.of(Long.parseLong(id)).isPresent();
        }
    }

    private void assertEndedWhenTheLockIsFree(List<String> ids) throws InterruptedException {
        try (Hold next = other.mutex(name).acquire(MAX_WAIT)) {
            assertThat(ids).as("at token %d", next.token()).noneMatch(LockRunTest::isRunning);
        }
    }

    @Test
    void twoProcessesAtOnce_runTheJobOnce() throws Exception {
        String job =
                "echo $COORDKIT_LOCK_NAME $COORDKIT_LOCK_TOKEN >>runs; until [ -e go ]; do sleep 0.2; done; exit 42";
        try (CtlProcess one = process(job);
                CtlProcess two = process(job)) {
            CompletableFuture.anyOf(one.process().onExit(), two.process().onExit())
                    .get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS);
            Files.createFile(folder.resolve("go"));

            assertThat(List.of(one.awaitEnd(), two.awaitEnd()))
                    .map(Ctl::code)
                    .containsExactlyInAnyOrder(42, ExitCode.BUSY);
        }
        assertThat(Files.readString(folder.resolve("runs"))).matches(name + " \\d+\n");
        assertThat(other.admin().inspect(name)).isEmpty();
    }

    @Test
    void atLeast_keepsALateMachineFromRepeatingTheJob() {
        Ctl.run(arguments(uri, "echo >>runs", "--at-least=1h")).expect(ExitCode.DONE);

        Ctl.run(arguments(uri, "echo >>runs")).expect(ExitCode.BUSY);
        assertThat(Ctl.run(arguments(uri, "echo >>runs", "--skip-if-busy"))).isEqualTo(new Ctl(0, "", ""));
        assertThat(folder.resolve("runs")).hasContent("\n");
    }

    @Test
    void jobThatOutlastsItsLease_keepsTheLock() {
        Ctl.run(arguments(uri, "sleep 25", "--at-least=1s", TTL)).expect(ExitCode.DONE);
    }

    @Test
    void processesLeftBehind_endBeforeTheRelease() throws Exception {
        Ctl run = Ctl.run(arguments(uri, "sleep 600 & echo $! >ids")).expect(ExitCode.DONE);

        assertThat(run.err()).contains("left processes behind");
        assertEndedWhenTheLockIsFree(awaitIds());
    }

    @ParameterizedTest
    @ValueSource(strings = {"--at-least=0", "--at-least=1s"})
    void forcedRelease_freesTheLockOnlyAfterTheJobHasEnded(String atLeast) throws Exception {
        CompletableFuture<Ctl> run = inThisJvm(uri, STUBBORN, atLeast, "--set=coordkit.locks.ttl=30s", "--grace=2s");
        List<String> ids = awaitIds();

        assertThat(other.admin().forceRelease(name, "it hangs")).isPresent();

        assertEndedWhenTheLockIsFree(ids);
        assertThat(run.get().expect(ExitCode.FAILED).err()).contains(name, "The command is ended");
    }

    @Test
    void silentStore_endsTheJobBeforeTheLockExpires() throws Exception {
        try (TcpProxy proxy = TcpProxy.to(server.port())) {
            String through = uri.replace(server.address(), proxy.address());
            CompletableFuture<Ctl> run = inThisJvm(through, STUBBORN, "--set=coordkit.locks.ttl=30s", "--grace=1h");
            List<String> ids = awaitIds();

            proxy.cut();

            assertEndedWhenTheLockIsFree(ids);
            proxy.mend();
            assertThat(run.get().expect(ExitCode.FAILED).err()).contains("The command is ended");
        }
    }

    @Test
    void sigterm_reachesTheJob_andTheLockIsReleasedAfterItsEnd() throws Exception {
        String job = "(trap 'touch told; exit' TERM; touch ready; while :; do sleep 600 & wait; done) &"
                + " until [ -e ready ]; do sleep 0.1; done; " + STUBBORN;
        try (CtlProcess run = process(job, "--grace=4s", "--set=coordkit.locks.ttl=1h")) {
            List<String> ids = awaitIds();

            run.process().destroy();

            assertEndedWhenTheLockIsFree(ids);
            assertThat(folder.resolve("told")).exists();
            run.awaitEnd().expect(143);
        }
    }

    @Test
    void sigkill_takesTheJobAlong() throws Exception {
        try (CtlProcess run = process(STUBBORN)) {
            List<String> ids = awaitIds();

            run.process().destroyForcibly();

            Patiently.await(
                    "the job's end", Duration.ofMinutes(1), () -> ids.stream().noneMatch(LockRunTest::isRunning));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/no/such/program", "no-such-program"})
    void missingProgram_leavesTheJobToAnotherMachine(String program) throws InterruptedException {
        Ctl.run("--uri", uri, "lock", "run", name, "--at-least=20s", "--", program)
                .expect(127);
        assertThat(other.admin().inspect(name)).isEmpty();
    }

    @Test
    void callsThatWouldProtectNothing_areRefused() {
        assertThat(Ctl.run("lock", "run", "job", "--uri", uri, "ls", "-v")
                        .expect(ExitCode.CALLED_WRONGLY)
                        .err())
                .contains("Put -- before");
        assertThat(Ctl.run(arguments("MEMORY:jobs", "true"))
                        .expect(ExitCode.CALLED_WRONGLY)
                        .err())
                .contains("excludes no other process");
    }
}
