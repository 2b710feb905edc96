package io.coordkit.product.packaging;

import static io.coordkit.product.packaging.OutsideBuilds.ROOT;
import static io.coordkit.product.packaging.OutsideBuilds.WORK;
import static io.coordkit.product.packaging.OutsideBuilds.maven;
import static io.coordkit.product.packaging.OutsideBuilds.run;
import static io.coordkit.product.packaging.StagedRelease.VERSION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.coordkit.product.fixtures.LockStore;
import io.coordkit.testkit.QuickJvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarFile;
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
import org.junit.jupiter.params.provider.ValueSource;

/** A staged release, and projects of users that get Coordkit from it alone. Shows what docs/reference/modules.md says. */
@Tag("soak")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class ReleaseIT {
    private static final String WORKS = "Coordkit works";
    private static final Pattern NO_MODULE =
            Pattern.compile("/(netty-codec(-marshalling|-protobuf)?|zookeeper(-jute)?|jsr305)-[0-9][^/]*$");

    @TempDir
    private static Path directory;

    private static StagedRelease release;

    @BeforeAll
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    static void stageAndBuild() throws Exception {
        assumeInstalled("gpg");
        release = StagedRelease.in(directory);
        Path projects = directory.resolve("projects");
        OutsideBuilds.copyFolder(Path.of("src/test/outside-release"), projects);
        for (String project : List.of("modules", "quarkus", "shaded")) {
            OutsideBuilds.copyFolder(projects.resolve("src"), projects.resolve(project + "/src"));
        }
        maven(
                projects,
                VERSION,
                release.repository(),
                "package",
                "dependency:build-classpath",
                "-Dmdep.outputFile=classpath");
    }

    @Test
    void everyModuleOfTheBom_hasWhatMavenCentralAsksFor() throws Exception {
        List<String> libraries =
                found("io.coordkit</groupId>\\s+<artifactId>(.+?)<", ROOT.resolve("coord-bom/pom.xml"));
        assertThat(release.repository().resolve("io/coordkit").toFile().list())
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(libraries.stream(), Stream.of("coordkit")).toList());
        for (String module : libraries) {
            assertThat(Files.readString(staged(module, ".pom")))
                    .contains("<name>", "<description>", "<url>https://example.org/coordkit<", "<licenses>", "<scm>")
                    .contains("R &amp; D")
                    .doesNotContain("SNAPSHOT");
            List<String> endings = module.equals("coord-bom")
                    ? List.of(".pom")
                    : List.of(".pom", ".jar", "-sources.jar", "-javadoc.jar", "-cyclonedx.json");
            for (String ending : endings) {
                release.verify(staged(module, ending));
                assertThat(staged(module, ending + ".md5")).isNotEmptyFile();
                assertThat(staged(module, ending + ".sha1")).isNotEmptyFile();
            }
        }
        assertThat(staged("lock-redis", "-cyclonedx.json"))
                .content()
                .contains("org.redisson")
                .doesNotContain("junit");
        try (JarFile javadoc = new JarFile(staged("coord-api", "-javadoc.jar").toFile())) {
            assertThat(javadoc.stream().map(Object::toString))
                    .contains("io/coordkit/lock/Locks.html")
                    .noneMatch(name -> name.contains("/internal/"));
        }
    }

    @Test
    void mavenProjectOfTheManual_runs(@TempDir Path project) throws Exception {
        String repository =
                "<repositories><repository><id>staged</id><url>${coordkit.repository}</url></repository></repositories>";
        save(project, "java", "src/main/java/FirstLock.java", "", "");
        save(project, "xml", "pom.xml", "</project>", repository + "</project>");
        assertThat(maven(project, VERSION, release.repository(), "compile", "exec:java", "-Dexec.mainClass=FirstLock"))
                .contains("Locked sku:4711");
    }

    @Test
    void gradleProjectOfTheManual_runs(@TempDir Path project) throws Exception {
        assumeInstalled("gradle");
        save(project, "java", "src/main/java/FirstLock.java", "", "");
        save(
                project,
                "kotlin",
                "build.gradle.kts",
                "mavenLocal()",
                "maven(\"" + release.repository().toUri() + "\")");
        // Gradle does not cache a repository that is a folder.
        assertThat(run(
                        project,
                        List.of(
                                "gradle",
                                "--no-daemon",
                                "-g",
                                WORK.resolve("gradle").toString(),
                                "-q",
                                "run")))
                .contains("Locked sku:4711");
    }

    @ParameterizedTest
    @ValueSource(strings = {"quarkus", "merged", "modules"})
    void grpcAndMostStores_work(String packaging, @TempDir Path log) throws Exception {
        assertThat(start(packaging, "tcc.log=" + log.toUri())).contains(WORKS);
        String database = LockStore.POSTGRESQL.uri();
        assertThat(start(packaging, "locks.uri=" + database, "ids.order.type=segment", "ids.order.store=" + database))
                .contains(WORKS);
        assertThat(start(packaging, "sagas.database=" + database, "outbox.database=" + database))
                .contains(WORKS);
        assertThat(start(packaging, "locks.uri=" + LockStore.ZOOKEEPER.uri())).contains(WORKS);
        assertThat(start(packaging, "locks.uri=" + LockStore.REDIS.uri(), "locks.client=lettuce"))
                .contains(WORKS);
    }

    @ParameterizedTest
    @CsvSource({"quarkus, REDIS", "merged, REDIS", "merged, ETCD", "modules, REDIS", "modules, ETCD"})
    void redissonAndEtcd_work(String packaging, LockStore store) throws Exception {
        assertThat(start(packaging, "locks.uri=" + store.uri())).contains(WORKS);
    }

    @Test
    void withQuarkus_etcd_namesBothJars() throws Exception {
        String conflict = "Refused: .*[0-9]\\.jar does not work with vertx-[a-z-]+-4\\.";
        String etcd = LockStore.ETCD.uri();
        assertThat(start("quarkus", "locks.uri=" + etcd)).containsPattern(conflict);
        assertThat(start("quarkus", "ids.order.type=snowflake", "ids.order.worker-store=" + etcd))
                .containsPattern(conflict);
    }

    @Test
    void shadedJarThatLostServiceFiles_namesTheRemedy() throws Exception {
        assertThat(start("plain", "locks.uri=" + LockStore.REDIS.uri()))
                .contains("Refused: ", "RedisLockProvider", "ServicesResourceTransformer");
    }

    /** Runs the program in a packaging, and returns what it prints. */
    private static String start(String packaging, String... settings) throws Exception {
        List<String> arguments = new ArrayList<>(
                switch (packaging) {
                    case "quarkus" -> List.of("-cp", classPath(packaging), "outside.Main");
                    case "modules" -> onModulePath();
                    default -> List.of("-cp", "shaded/target/" + packaging + ".jar", "outside.Main");
                });
        arguments.addAll(List.of(settings));
        return run(directory.resolve("projects"), QuickJvm.command(arguments.toArray(String[]::new)));
    }

    private static List<String> onModulePath() throws IOException {
        Map<Boolean, String> paths = Pattern.compile(File.pathSeparator)
                .splitAsStream(classPath("modules"))
                .collect(Collectors.partitioningBy(NO_MODULE.asPredicate(), Collectors.joining(File.pathSeparator)));
        return List.of(
                "--module-path=" + paths.get(false),
                "--class-path=" + paths.get(true),
                "--add-modules=ALL-MODULE-PATH",
                "--module=outside/outside.Main");
    }

    private static String classPath(String project) throws IOException {
        return project + "/target/classes" + File.pathSeparator
                + Files.readString(directory.resolve("projects/" + project + "/classpath"))
                        .strip();
    }

    private static Path staged(String module, String ending) {
        return release.repository()
                .resolve("io/coordkit/" + module + "/" + VERSION + "/" + module + "-" + VERSION + ending);
    }

    /** Saves the manual's first block in a language, with the version of the release and one more replacement. */
    private static void save(Path project, String language, String file, String text, String replacement)
            throws IOException {
        String block = found("(?s)```" + language + "\n(.*?)```", ROOT.resolve("docs/start/install.md"))
                .get(0);
        Files.createDirectories(project.resolve(file).getParent());
        Files.writeString(
                project.resolve(file),
                block.replaceAll("[0-9.]+-SNAPSHOT", VERSION).replace(text, replacement));
    }

    private static List<String> found(String pattern, Path file) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(file))
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private static void assumeInstalled(String program) {
        assumeTrue(
                Pattern.compile(File.pathSeparator)
                        .splitAsStream(System.getenv().getOrDefault("PATH", ""))
                        .anyMatch(folder -> Files.isExecutable(Path.of(folder, program))),
                program + " is not on the PATH; see docs/contributors/release.md");
    }
}
