package io.coordkit.testkit.server;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A MariaDB server on loopback. Its data is deleted with the server. Its buffers are small, but a commit is on disk
 * before it is acknowledged, as in production. So {@link #kill9()} loses no acknowledged commit. The default collation
 * ignores case (utf8mb4). This is deliberate, because it reveals errors in code that expects case to matter.
 *
 * <p>If the server runs as a process and not in a container, it needs the programs {@code mariadbd} and
 * {@code mariadb-install-db} (package mariadb-server on Debian).
 *
 * <p>Thread-safe. The server ends in {@link #close()}, or when the JVM exits. If the JVM is killed, the server may
 * continue to run.
 */
public final class MariaDbServer extends SqlServer {
    private static final String PASSWORD = "test-only"; // for containers; processes need no password
    /**
     * The environment of containers. It tells the official image not to load time zones, because that takes most of the
     * start time.
     */
    private static final Map<String, String> ENVIRONMENT =
            Map.of("MARIADB_ROOT_PASSWORD", PASSWORD, "MARIADB_INITDB_SKIP_TZINFO", "1");

    private static final List<String> SIZES = List.of(
            "--skip-name-resolve",
            "--innodb-buffer-pool-size=32M",
            "--innodb-log-file-size=8M",
            "--innodb-log-buffer-size=2M",
            "--aria-pagecache-buffer-size=8M",
            "--key-buffer-size=1M");

    private MariaDbServer(ServerHost host, int port, String credentials) {
        super(host, port, credentials);
    }

    /** Connects to an external server at {@code user:password@host:port}. The user must be able to create databases. */
    static MariaDbServer given(String address) {
        SqlAddress parsed = SqlAddress.parse(ServerKind.MARIADB, address);
        GivenHost host = new GivenHost(ServerKind.MARIADB, parsed.address());
        return ready(new MariaDbServer(host, host.port(), parsed.credentials() + IF_POSSIBLE_TLS));
    }

    /**
     * Starts a new, empty server, and returns when it accepts connections.
     *
     * @param options additional command-line options, for example {@code "--innodb-rollback-on-timeout"}
     * @throws IllegalStateException if MariaDB is not installed or does not start; the message says what is missing
     */
    public static MariaDbServer start(String... options) {
        if (ServerSources.here().inContainer(ServerKind.MARIADB, options)) {
            return startInContainer(Map.of(), options);
        }
        return startProcess(options);
    }

    static MariaDbServer startProcess(String... options) {
        int port = FreePort.find();
        List<String> installer =
                new ArrayList<>(List.of(program("mariadb-install-db"), "--auth-root-authentication-method=normal"));
        installer.addAll(SIZES);
        ServerHost host = SqlProcess.begin(
                ServerKind.MARIADB, directory -> installer, command(program("mariadbd"), port, "127.0.0.1", options));
        return ready(new MariaDbServer(host, port, "user=root" + WITHOUT_TLS));
    }

    private static String program(String name) {
        return InstalledPrograms.find(name, "mariadb-server").toString();
    }

    private static MariaDbServer ready(MariaDbServer server) {
        server.awaitReady();
        return server;
    }

    /**
     * Starts a container with additional environment variables. If the start fails, tries once more, because the
     * official image limits its first start to 30 s.
     */
    static MariaDbServer startInContainer(Map<String, String> more, String... options) {
        try {
            return startOnce(more, options);
        } catch (IllegalStateException e) {
            System.out.println("Starting MariaDB again after a failure: " + e.getMessage());
            return startOnce(more, options);
        }
    }

    private static MariaDbServer startOnce(Map<String, String> more, String... options) {
        int port = FreePort.find();
        Map<String, String> environment = new HashMap<>(ENVIRONMENT);
        environment.putAll(more);
        SharedNetwork network = SharedNetwork.of(List.of(port));
        List<String> command = command("mariadbd", port, network.listenAddress(), options);
        ServerHost host = new ContainerHost(ServerKind.MARIADB, command, environment, Map.of(), network);
        return ready(new MariaDbServer(host, port, "user=root&password=" + PASSWORD + WITHOUT_TLS));
    }

    private static List<String> command(String program, int port, String address, String... options) {
        List<String> command = new ArrayList<>(List.of(program));
        command.addAll(SIZES);
        command.addAll(List.of(
                "--port=" + port,
                "--bind-address=" + address,
                "--skip-log-bin",
                "--innodb-flush-log-at-trx-commit=1",
                "--max-connections=300",
                "--character-set-server=utf8mb4",
                "--collation-server=utf8mb4_general_ci"));
        command.addAll(List.of(options));
        return command;
    }
}
