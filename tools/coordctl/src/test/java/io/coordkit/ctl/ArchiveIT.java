package io.coordkit.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.server.Servers;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The archive of {@code make coordctl}, unpacked into a folder with a space in its name, and started by a link. */
@Tag("extended")
class ArchiveIT {
    private static final Path ARCHIVE = Path.of("target/coordctl.zip").toAbsolutePath();

    private static Path folder;

    @BeforeAll
    static void unpack(@TempDir Path temporary) throws IOException {
        folder = Files.createDirectory(temporary.resolve("my tools"));
        String jar = Path.of(System.getProperty("java.home"), "bin", "jar").toString();
        try (CtlProcess unzip = CtlProcess.start(List.of(jar, "-xf", ARCHIVE.toString()), folder, Map.of())) {
            unzip.awaitEnd().expect(0);
        }
        try (FileSystem zip = FileSystems.newFileSystem(ARCHIVE, Map.of("enablePosixFileAttributes", true))) {
            assertThat(Files.getPosixFilePermissions(zip.getPath("coordctl/bin/coordctl")))
                    .contains(PosixFilePermission.OTHERS_EXECUTE);
        }
        Files.createSymbolicLink(folder.resolve("link"), Path.of("coordctl/bin/coordctl"));
    }

    private static CtlProcess start(String uri, String... arguments) throws IOException {
        Map<String, String> variables = Map.of("COORDCTL_URI", uri, "JAVA_HOME", System.getProperty("java.home"));
        return CtlProcess.start(List.of("sh", folder.resolve("link").toString()), folder, variables, arguments);
    }

    @Test
    void version_namesTheNewestReleaseOfTheManual() throws IOException {
        Matcher newest = Pattern.compile("(?m)^\\| (\\d+) \\|")
                .matcher(Files.readString(Path.of("../../docs/production/upgrades.md")));
        assertThat(newest.find()).isTrue();

        try (CtlProcess run = start("memory:unused", "--version")) {
            assertThat(run.awaitEnd().expect(ExitCode.DONE).out())
                    .isEqualTo("coordctl %s (release %s)\n", System.getProperty("coordkit.version"), newest.group(1));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis", "etcd", "postgresql", "mysql"})
    void lockRun_worksWithTheLibrariesOfTheArchive(String store) throws IOException {
        Servers servers = Servers.shared();
        String uri = switch (store) {
            case "redis" -> servers.redis().uri();
            case "etcd" -> "etcd://" + servers.etcd().address();
            case "postgresql" -> servers.postgreSql().createDatabase("ctl_archive");
            default -> servers.mariaDb().createDatabase("ctl_archive");
        };
        try (CtlProcess run =
                start(uri, "lock", "run", "archive", "--wait=1m", "--", "printenv", "COORDKIT_LOCK_TOKEN")) {
            assertThat(run.awaitEnd().expect(ExitCode.DONE).out()).matches("\\d+\n");
        }
    }

    @Test
    void lockRun_passesTheVariablesOn_andTakesSettingsFromJavasOptions() throws IOException {
        Map<String, String> variables = Map.of(
                "JAVA_HOME", System.getProperty("java.home"),
                "JAVA_TOOL_OPTIONS", "-XX:+UseG1GC -Dcoordkit.locks.uri=${shop.cache}",
                "_JAVA_OPTIONS", "-Xms300m",
                "shop.cache", Servers.shared().redis().uri(),
                "script", "a.sql",
                "target", "production",
                "java", "8",
                "DB-HOST", "two\nlines");
        List<String> launcher = List.of("sh", folder.resolve("link").toString());
        try (CtlProcess run = CtlProcess.start(launcher, folder, variables, "lock", "run", "variables", "--", "env")) {
            String seen = "\n" + run.awaitEnd().expect(ExitCode.DONE).out();

            variables.forEach((name, value) -> assertThat(seen).contains("\n" + name + "=" + value + "\n"));
            assertThat(seen).doesNotContain("COORDCTL_LOST");
        }
    }

    @Test
    void log_isReadWithoutTheDriverOfAnotherDatabase() throws IOException {
        TxnShop shop = new TxnShop().with("tcc", TxnShop.Store.POSTGRESQL.create());
        shop.start().close();
        String log = String.valueOf(shop.settings.get("coordkit.tcc.log"));
        String stock = "--set=coordkit.two-phase.databases.stock.jdbc-url="
                + Servers.shared().mariaDb().createDatabase("ctl_driver");
        try (CtlProcess list = start(log, "txn", "ls", stock);
                CtlProcess inDoubt = start(log, "in-doubt", stock)) {
            list.awaitEnd().expect(ExitCode.DONE);
            assertThat(inDoubt.awaitEnd().err()).contains("coordctl/lib");
        }
    }

    @Test
    void console_servesItsPageUntilItIsStopped() throws Exception {
        TxnShop shop = new TxnShop().with("tcc", TxnShop.Store.POSTGRESQL.create());
        shop.start().close();
        try (CtlProcess console = start(String.valueOf(shop.settings.get("coordkit.tcc.log")), "console")) {
            HttpRequest page =
                    HttpRequest.newBuilder(URI.create(console.awaitLine())).build();
            assertThat(HttpClient.newHttpClient()
                            .send(page, BodyHandlers.ofString())
                            .body())
                    .contains("<html");

            console.process().destroy();
            console.awaitEnd().expect(143);
        }
    }

    @Test
    void schema_findsTheScriptsOfSagasAndMessages() throws IOException {
        try (CtlProcess schema = start("", "schema", "--part", "sagas,outbox")) {
            assertThat(schema.awaitEnd().expect(ExitCode.DONE).out()).contains("coordkit_saga_guard", "coordkit_inbox");
        }
    }

    @Test
    void everyLibrary_hasItsLicenceNamed() throws IOException {
        List<String> named = Pattern.compile("`([\\w-]+)`")
                .matcher(Files.readString(folder.resolve("coordctl/licenses/README.md")))
                .results()
                .map(name -> name.group(1) + "-")
                .toList();
        assertThat(folder.resolve("coordctl/lib").toFile().list())
                .filteredOn(jar -> !jar.matches("(coord|lock-|id-|txn-|\\w+-client-|redis-).*"))
                .isNotEmpty()
                .allMatch(jar -> named.stream().anyMatch(jar::startsWith));
    }
}
