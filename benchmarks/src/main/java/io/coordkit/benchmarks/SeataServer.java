package io.coordkit.benchmarks;

import io.coordkit.testkit.server.FreePort;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The server of Seata on loopback, in a process of its own. It stores its transactions in MySQL.
 * Maven downloads the server, so no module of the build depends on it.
 */
final class SeataServer implements AutoCloseable {
    private static final Path PROJECT = Path.of("src", "main", "seata").toAbsolutePath();
    private static final long MAX_START_NANOS = TimeUnit.MINUTES.toNanos(2);
    private static final int POLL_MILLIS = 200;

    private final Process process;
    private final Thread atExit;
    private final int port;

    private SeataServer(Process process, int port) {
        this.process = process;
        this.port = port;
        this.atExit = new Thread(process::destroyForcibly);
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    /**
     * Creates the tables of Seata, starts a server, and waits until it accepts connections.
     *
     * @param directory for the server's output
     * @param url the JDBC URL of the database, with user and password
     */
    static SeataServer start(Path directory, String url) throws IOException, InterruptedException, SQLException {
        try (Connection connection = DriverManager.getConnection(url + "&allowMultiQueries=true");
                Statement statement = connection.createStatement()) {
            statement.execute(Files.readString(PROJECT.resolve("tables.sql")));
        }
        Path output = directory.resolve("output");
        int port = FreePort.find();
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        driver() + File.pathSeparator + classPath(directory),
                        "-Duser.home=" + directory, // for the logs of its libraries
                        "-Dlogging.config=" + PROJECT.resolve("logback.xml").toUri(),
                        "-Dserver.address=127.0.0.1",
                        "-Dserver.port=" + FreePort.find(),
                        "-Dseata.server.service-port=" + port,
                        "-Dseata.store.mode=db",
                        "-Dseata.store.db.datasource=hikari",
                        "-Dseata.store.db.db-type=mysql",
                        "-Dseata.store.db.driver-class-name=com.mysql.cj.jdbc.Driver",
                        "-Dseata.store.db.url=" + url,
                        "-Dseata.store.db.user=" + parameter(url, "user"),
                        "-Dseata.store.db.password=" + parameter(url, "password"),
                        "-Dseata.store.db.min-conn=" + Bank.CONNECTIONS,
                        "-Dseata.store.db.max-conn=" + Bank.CONNECTIONS,
                        "-Dseata.store.db.distributed-lock-table=", // only several servers need it
                        "io.seata.server.ServerApplication")
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        SeataServer server = new SeataServer(process, port);
        long deadline = System.nanoTime() + MAX_START_NANOS;
        while (!server.accepts()) {
            if (System.nanoTime() - deadline > 0 || process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                server.close();
                throw new IllegalStateException("Seata's server did not start: " + Files.readString(output));
            }
        }
        return server;
    }

    private static String parameter(String url, String name) {
        return url.replaceFirst(".*[?&]" + name + "=([^&]*).*", "$1");
    }

    /** The server uses the same driver as the other programs. */
    private static String driver() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> entry.contains("mysql-connector-j"))
                .findFirst()
                .orElseThrow();
    }

    private static String classPath(Path directory) throws IOException, InterruptedException {
        Path file = directory.resolve("classpath");
        int status = new ProcessBuilder(
                        Path.of("..", "mvnw").toString(),
                        "-B",
                        "-q",
                        "-f",
                        PROJECT.toString(),
                        "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath",
                        "-Dmdep.outputFile=" + file)
                .inheritIO()
                .start()
                .waitFor();
        if (status != 0) {
            throw new IllegalStateException("Maven could not download Seata's server; its output tells the reason");
        }
        return Files.readString(file);
    }

    private boolean accepts() {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    int port() {
        return port;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        Runtime.getRuntime().removeShutdownHook(atExit);
    }
}
