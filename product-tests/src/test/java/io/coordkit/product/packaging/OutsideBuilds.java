package io.coordkit.product.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds and runs projects of users. They have their own local repository, so that artifacts on this machine neither
 * help nor change.
 */
final class OutsideBuilds {
    static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    static final Path WORK = Path.of("target", "outside").toAbsolutePath();
    static final String LOCAL_REPOSITORY = "-Dmaven.repo.local=" + WORK.resolve("m2");

    private static final Pattern DOWNLOADED = Pattern.compile("\\.(pom|jar|exe)$");

    private OutsideBuilds() {}

    /** Afterwards, the local repository has the downloads of this build, and nothing of Coordkit. */
    static void prepareLocalRepository() throws IOException {
        if (Files.notExists(WORK.resolve("m2"))) {
            shareDownloads(Path.of(System.getProperty("localRepository", "none")));
        }
        forgetEarlierBuilds();
    }

    /**
     * Links the files that this build has already downloaded, so that they are not downloaded again. Maven writes to its
     * own files about a repository, so those are left out.
     */
    private static void shareDownloads(Path repository) throws IOException {
        if (Files.notExists(repository)) {
            return;
        }
        try (Stream<Path> files = Files.walk(repository, FileVisitOption.FOLLOW_LINKS)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (DOWNLOADED.matcher(file.toString()).find() && !file.startsWith(repository.resolve("io/coordkit"))) {
                    Path link = WORK.resolve("m2").resolve(repository.relativize(file));
                    Files.createDirectories(link.getParent());
                    linkOrCopy(file, link);
                }
            }
        }
    }

    private static void linkOrCopy(Path file, Path link) throws IOException {
        try {
            Files.createLink(link, file);
        } catch (FileSystemException | UnsupportedOperationException e) {
            Files.copy(file, link); // for example, because the repository is on another file system
        }
    }

    /** Maven keeps the POMs of a snapshot that it has downloaded once, although it is called with {@code -U}. */
    private static void forgetEarlierBuilds() throws IOException {
        Path known = WORK.resolve("m2/io/coordkit");
        if (Files.exists(known)) {
            try (Stream<Path> files = Files.walk(known)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    static String version() {
        return Objects.requireNonNull(System.getProperty("coordkit.version"), "coordkit.version");
    }

    /** Copies the jars of this build to {@code WORK/repository}. */
    static void publishTheBuild() throws IOException {
        prepareLocalRepository();
        publish("coordkit", ROOT.resolve("pom.xml"), null);
        publish("coord-bom", ROOT.resolve("coord-bom/pom.xml"), null);
        publishModules(ROOT);
        for (String folder : List.of("clients", "id-stores", "integrations", "tools")) {
            publishModules(ROOT.resolve(folder));
        }
    }

    private static void publishModules(Path folder) throws IOException {
        try (Stream<Path> modules = Files.list(folder)) {
            for (Path home : modules.toList()) {
                String module = home.getFileName().toString();
                Path jar = home.resolve("target/" + module + "-" + version() + ".jar");
                if (Files.exists(jar)) {
                    publish(module, home.resolve("pom.xml"), jar);
                }
            }
        }
    }

    private static void publish(String artifact, Path pom, @Nullable Path jar) throws IOException {
        Path home = WORK.resolve("repository/io/coordkit/" + artifact + "/" + version());
        copy(pom, home.resolve(artifact + "-" + version() + ".pom"));
        if (jar != null) {
            copy(jar, home.resolve(artifact + "-" + version() + ".jar"));
        }
    }

    static void copyFolder(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to.getParent());
        Files.copy(from, to, StandardCopyOption.REPLACE_EXISTING);
    }

    /** Compiles the projects in these folders against this build, and writes the file {@code classpath} of each. */
    static void compileTogether(Path directory, List<String> folders) throws IOException, InterruptedException {
        publishTheBuild();
        String modules = folders.stream()
                .map(folder -> "<module>" + folder + "</module>")
                .collect(Collectors.joining("", "<modules>", "</modules>"));
        Files.writeString(
                directory.resolve("pom.xml"),
                Files.readString(Path.of("src/test/outside/pom.xml"))
                        .replaceFirst("(?s)<modules>.*</modules>", modules));
        maven(
                directory,
                version(),
                WORK.resolve("repository"),
                "compile",
                "dependency:build-classpath",
                "-Dmdep.outputFile=classpath");
    }

    /** Runs Maven on a project that takes this version of Coordkit from this repository. */
    static String maven(Path project, String version, Path repository, String... arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                ROOT.resolve("mvnw").toString(),
                "-B",
                "-U",
                "-Dstyle.color=never",
                LOCAL_REPOSITORY,
                "-Dcoordkit.version=" + version,
                "-Dcoordkit.repository=" + repository.toUri()));
        command.addAll(List.of(arguments));
        return run(project, command);
    }

    /** Runs a command that must succeed, and returns what it prints. */
    static String run(Path project, List<String> command) throws IOException, InterruptedException {
        return run(project, Map.of(), command);
    }

    static String run(Path project, Map<String, String> environment, List<String> command)
            throws IOException, InterruptedException {
        Path output = Files.createTempFile(project, "output", ".txt");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(project.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().merge("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC", "%s %s"::formatted);
        builder.environment().putAll(environment);
        Process process = builder.start();
        assertThat(process.waitFor(20, TimeUnit.MINUTES))
                .as("%s ended", command)
                .isTrue();
        String text = Files.readString(output);
        assertThat(process.exitValue()).as("%s printed%n%s", command, text).isZero();
        return text;
    }
}
