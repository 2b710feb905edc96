package io.coordkit.product.packaging;

import static io.coordkit.product.packaging.OutsideBuilds.WORK;
import static io.coordkit.product.packaging.OutsideBuilds.copy;
import static io.coordkit.product.packaging.OutsideBuilds.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.QuickJvm;
import io.coordkit.testkit.server.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Projects of users, outside the build, with the BOM and some modules. They compile, run, and get the right
 * dependencies. One Maven builds all of them, because a start of Maven takes longer than such a project.
 */
@Tag("platform")
class OutsideProjectIT {
    private static final String VERSION = OutsideBuilds.version();

    /** Leaves out the jars that have versions of their own in the BOM. */
    private static final Pattern ARTIFACT = Pattern.compile(
            "(io\\.netty|io\\.grpc|com\\.google\\.protobuf):(?!netty-tcnative|grpc-netty:)[a-z0-9-]+:jar:"
                    + "(?:[a-z0-9_-]+:)?([0-9][^:]*):");

    @TempDir
    private static Path directory;

    @BeforeAll
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    static void buildTheProjects() throws Exception {
        OutsideBuilds.publishTheBuild();
        copyTheProjects();
        OutsideBuilds.maven(
                directory,
                VERSION,
                WORK.resolve("repository"),
                "compile",
                "dependency:tree",
                "-DoutputFile=tree",
                "dependency:build-classpath",
                "-Dmdep.outputFile=classpath");
    }

    private static void copyTheProjects() throws IOException {
        OutsideBuilds.copyFolder(Path.of("src/test/outside"), directory);
        String main = "src/main/java/outside/Main.java";
        copy(project("redis").resolve(main), project("boot").resolve(main));
        copy(project("spring").resolve(main), project("spring-boot-4").resolve(main));
        String pom = Files.readString(project("spring").resolve("pom.xml"));
        Files.writeString(project("spring-boot-4").resolve("pom.xml"), pom.replace("3.5.16", "4.2.1"));
        try (Stream<Path> projects = Files.list(directory).filter(Files::isDirectory)) {
            for (Path project : projects.toList()) {
                nameAfterItsDirectory(project);
            }
        }
    }

    /** Maven builds projects together only if their names differ. */
    private static void nameAfterItsDirectory(Path project) throws IOException {
        Path pom = project.resolve("pom.xml");
        String name = "<artifactId>%s</artifactId>";
        Files.writeString(
                pom, Files.readString(pom).replace(name.formatted("outside"), name.formatted(project.getFileName())));
    }

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void withOneModule_getsOnlyItsDependencies() throws Exception {
        takeALock("redis");
        assertThat(tree("redis"))
                .contains("io.coordkit:lock-redis:jar:" + VERSION + ":compile")
                .contains("org.redisson:redisson:jar:")
                .doesNotContainIgnoringCase("jdbi")
                .doesNotContainIgnoringCase("grpc")
                .doesNotContain("com.h2database")
                .doesNotContain("junit")
                .doesNotContain("coord-testkit");
    }

    /** Spring Boot 3.5 manages a version of Netty with which the application's own Redisson client does not start. */
    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void withSpringBootAsParent_getsANettyThatWorks() throws Exception {
        takeALock("boot");
        assertThat(versions("boot"))
                .containsOnlyKeys("io.netty")
                .allSatisfy((group, versions) ->
                        assertThat(versions).singleElement().asString().startsWith("4.2."));
    }

    /** Uses the Lettuce and the Netty that Spring Boot manages. */
    @ParameterizedTest
    @CsvSource({"spring, 6.6., 4.1.", "spring-boot-4, 7., 4.2."})
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void withSpringDataRedis_takesLocksThroughItsClient(String project, String lettuce, String netty) throws Exception {
        takeALock(project);
        assertThat(tree(project))
                .contains("io.lettuce:lettuce-core:jar:" + lettuce)
                .doesNotContainIgnoringCase("redisson");
        assertThat(versions(project))
                .containsOnlyKeys("io.netty")
                .allSatisfy((group, versions) ->
                        assertThat(versions).singleElement().asString().startsWith(netty));
    }

    /** The tests of the starters use other versions of Spring Boot. */
    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void withTheStarter_andSixProperties_sellsAPieceAndShowsIt() throws Exception {
        assertThat(tree("starter"))
                .as("the endpoint needs the console, but not its Jackson")
                .contains("coord-console")
                .doesNotContain("com.fasterxml.jackson.core:jackson-core")
                .doesNotContainIgnoringCase("redisson")
                .doesNotContainIgnoringCase("coord-testkit");
        assertThat(runWithRedis("starter"))
                .containsPattern("Committed.* held with token [1-9][0-9]*")
                .containsPattern("\"coordkit\":\\{\"status\":\"UP\"")
                .contains("\"ids\":[\"order\"]")
                .contains(
                        "coordkit_lock_acquire_seconds_count{backend=\"redis\",family=\"sku\",outcome=\"acquired\"} 1")
                .contains("coordkit_txn_decide_seconds_count{backend=\"tcc\",outcome=\"committed\"} 1")
                .as("the other service, in the trace of the request")
                .contains("Participant/Try in trace 0af7651916cd43dd8448eb211c80319c")
                .contains("Participant/Confirm in trace 0af7651916cd43dd8448eb211c80319c");
    }

    @Test
    void withAllModules_getsOneVersionOfEachLibrary() throws Exception {
        assertThat(versions("all"))
                .containsOnlyKeys("io.netty", "io.grpc", "com.google.protobuf")
                .allSatisfy((group, versions) -> assertThat(versions).as(group).hasSize(1));
    }

    private static Path project(String name) {
        return directory.resolve(name);
    }

    /** The dependency tree of a project. */
    private static String tree(String project) throws IOException {
        return Files.readString(project(project).resolve("tree"));
    }

    /** The versions in the dependency tree of a project, by group ID. */
    private static Map<String, Set<String>> versions(String project) throws IOException {
        return ARTIFACT.matcher(tree(project))
                .results()
                .collect(Collectors.groupingBy(
                        found -> found.group(1), Collectors.mapping(found -> found.group(2), Collectors.toSet())));
    }

    private static void takeALock(String project) throws Exception {
        assertThat(runWithRedis(project)).containsPattern("held with token [1-9][0-9]+");
    }

    /** Runs a project with a Redis server, and returns what it prints. */
    private static String runWithRedis(String project) throws Exception {
        String classPath =
                Files.readString(project(project).resolve("classpath")).strip();
        try (RedisServer redis = RedisServer.start()) {
            return run(
                    project(project),
                    QuickJvm.command("-cp", "target/classes:" + classPath, "outside.Main", redis.uri()));
        }
    }
}
