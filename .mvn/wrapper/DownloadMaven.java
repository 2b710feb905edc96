import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * Downloads and unpacks Maven for mvnw and mvnw.cmd, which therefore need only a JDK. The arguments are the version, the
 * SHA-256 of the zip file, and the folder to create.
 */
final class DownloadMaven {
    private static final int TIMEOUT_MILLIS = 60_000;

    public static void main(String[] arguments) throws NoSuchAlgorithmException {
        String version = arguments[0];
        Path home = Path.of(arguments[2]).toAbsolutePath();
        System.err.println("mvnw: downloading Maven " + version + " to " + home);
        try {
            byte[] zip = download(address(version));
            byte[] checksum = MessageDigest.getInstance("SHA-256").digest(zip);
            if (!HexFormat.of().formatHex(checksum).equals(arguments[1])) {
                throw new IOException("the file has another checksum than .mvn/wrapper/maven.properties states");
            }
            install(zip, home);
        } catch (IOException | IllegalArgumentException e) {
            System.err.println("mvnw: the download has failed: " + e.toString().replaceAll("//.*@", "//***@"));
            System.err.println("mvnw: install Maven 3.10 or later, or set MVNW_REPOURL to a Maven repository that needs"
                    + " no login. For a proxy, put -Dhttps.proxyHost and -Dhttps.proxyPort into MAVEN_OPTS");
            System.exit(1);
        }
    }

    private static URI address(String version) {
        String repository = System.getenv().getOrDefault("MVNW_REPOURL", "").replaceFirst("/+$", "");
        String folder = repository.isEmpty()
                ? "https://archive.apache.org/dist/maven/maven-3/" + version + "/binaries"
                : repository + "/org/apache/maven/apache-maven/" + version;
        return URI.create(folder + "/apache-maven-" + version + "-bin.zip");
    }

    private static byte[] download(URI address) throws IOException {
        URLConnection connection = address.toURL().openConnection();
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        try (InputStream content = connection.getInputStream()) {
            return content.readAllBytes();
        }
    }

    /** The folder appears complete or not at all, because a second wrapper may run, or this one may be interrupted. */
    private static void install(byte[] zip, Path home) throws IOException {
        Path scratch = Files.createTempDirectory(Files.createDirectories(home.getParent()), "download");
        try (ZipInputStream entries = new ZipInputStream(new ByteArrayInputStream(zip))) {
            for (ZipEntry entry = entries.getNextEntry(); entry != null; entry = entries.getNextEntry()) {
                if (!entry.isDirectory()) {
                    Path file = scratch.resolve(entry.getName());
                    Files.createDirectories(file.getParent());
                    Files.copy(entries, file);
                }
            }
            Path unpacked = scratch.resolve(home.getFileName());
            unpacked.resolve("bin/mvn").toFile().setExecutable(true, false);
            Files.move(unpacked, home, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            if (!Files.exists(home.resolve("bin/mvn"))) { // otherwise a second wrapper was faster
                throw e;
            }
        } finally {
            try (Stream<Path> rest = Files.walk(scratch)) {
                rest.sorted(Comparator.reverseOrder()).forEach(path -> path.toFile().delete());
            }
        }
    }
}
