package io.coordkit.product.packaging;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.product.fixtures.Database;
import io.coordkit.product.fixtures.LockStore;
import io.coordkit.testkit.QuickJvm;
import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.server.FreePort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the core with the libraries that users' builds select. Our own build imports {@code coord-bom}, so no other test
 * has these versions of Netty, gRPC and Protobuf. One Maven builds all projects.
 */
@Tag("platform")
class LibraryVersionsIT {
    private static final String COORD_BOM = bom("io.coordkit", "coord-bom", "${coordkit.version}");

    @TempDir
    private static Path directory;

    enum Build {
        NO_BOM("", ""),
        ONLY_COORD_BOM(COORD_BOM, ""),
        BOOT_3_5(boot("3.5.16"), ""),
        /** The first release of this line has the oldest Netty 4.2. */
        BOOT_4_0(boot("4.0.0"), ""),
        BOOT_4_1(boot("4.1.3"), ""),
        BOOT_4_2(boot("4.2.1"), ""),
        /** Combines Boot's Netty with our gRPC. */
        BOOT_3_5_BEFORE_COORD_BOM(boot("3.5.16") + COORD_BOM, ""),
        OWN_GRPC("", grpc("1.86.0", "netty", "protobuf", "stub")),
        OWN_GRPC_STUBS("", grpc("1.86.0", "protobuf", "stub")),
        OWN_OLDER_GRPC("", grpc("1.85.1", "netty-shaded", "protobuf", "stub"));

        private final String boms;
        private final String dependencies;

        Build(String boms, String dependencies) {
            this.boms = boms;
            this.dependencies = dependencies;
        }

        Path project() {
            return directory.resolve(name());
        }
    }

    static List<Build> builds() {
        return TestSize.isFull()
                ? List.of(Build.values())
                : List.of(Build.NO_BOM, Build.BOOT_3_5, Build.BOOT_4_0, Build.BOOT_4_2, Build.OWN_GRPC);
    }

    private static String boot(String version) {
        return bom("org.springframework.boot", "spring-boot-dependencies", version);
    }

    private static String grpc(String version, String... jars) {
        return Stream.of(jars)
                .map(jar -> dependency("io.grpc", "grpc-" + jar, version, ""))
                .collect(joining());
    }

    private static String bom(String group, String artifact, String version) {
        return dependency(group, artifact, version, "<type>pom</type><scope>import</scope>");
    }

    private static String dependency(String group, String artifact, String version, String more) {
        return "<dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version>%s</dependency>"
                .formatted(group, artifact, version, more);
    }

    @BeforeAll
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    static void buildTheProjects() throws Exception {
        for (Build build : builds()) {
            OutsideBuilds.copyFolder(Path.of("src/test/outside-core"), build.project());
            Path pom = build.project().resolve("pom.xml");
            Files.writeString(
                    pom,
                    Files.readString(pom)
                            .replace("<artifactId>outside<", "<artifactId>" + build + "<")
                            .replace("<!-- BOMs -->", build.boms)
                            .replace("<!-- further dependencies -->", build.dependencies));
        }
        OutsideBuilds.compileTogether(
                directory, builds().stream().map(Build::name).toList());
    }

    @ParameterizedTest
    @MethodSource("builds")
    void locksIdsAndTccOverGrpc_work(Build build) throws Exception {
        String classPath =
                Files.readString(build.project().resolve("classpath")).strip();
        List<String> command = QuickJvm.command(
                "-cp",
                "target/classes:" + classPath,
                "outside.Main",
                LockStore.REDIS.uri(),
                LockStore.ETCD.uri(),
                Database.POSTGRESQL.createUrl(),
                Integer.toString(FreePort.find()));

        assertThat(OutsideBuilds.run(build.project(), command))
                .containsPattern("held on Redis with token [1-9]")
                .containsPattern("held on etcd with token [1-9]")
                .containsPattern("Snowflake ID [1-9]")
                .contains("segment ID 1\n", "confirmed book", "Committed[gid=order-1")
                .doesNotContain("Exception", "Error");
    }
}
