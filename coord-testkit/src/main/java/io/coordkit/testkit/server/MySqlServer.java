package io.coordkit.testkit.server;

import io.coordkit.testkit.internal.MissingServer;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * A MySQL server on loopback. Its data is deleted with the server. Its buffers are small, but a commit is on disk
 * before it is acknowledged, as in production. So {@link #kill9()} loses no acknowledged commit. The default collation
 * is that of MySQL, which ignores case and accents (utf8mb4).
 *
 * <p>If the server runs as a process and not in a container, it needs the program {@code mysqld} of MySQL. MariaDB has
 * a program with the same name, which is passed over. After the PATH, the search tries {@code /usr/sbin},
 * {@code /usr/local/mysql/bin} and {@code /opt/mysql*}.
 *
 * <p>Thread-safe. The server ends in {@link #close()}, or when the JVM exits. If the JVM is killed, the server may
 * continue to run.
 */
public final class MySqlServer extends SqlServer {
    private static final String PASSWORD = "test-only";
    private static final String CREDENTIALS = "user=root&password=" + PASSWORD + WITHOUT_TLS;
    /**
     * The environment of containers. It tells the official image not to load time zones, because that takes most of the
     * start time.
     */
    private static final Map<String, String> ENVIRONMENT =
            Map.of("MYSQL_ROOT_PASSWORD", PASSWORD, "MYSQL_INITDB_SKIP_TZINFO", "1");

    /**
     * Creates the user root at 127.0.0.1. A new server has this user only at localhost, which MySQL treats as another
     * host.
     */
    private static final String ROOT = """
            CREATE USER 'root'@'127.0.0.1' IDENTIFIED BY '%s';
            GRANT ALL ON *.* TO 'root'@'127.0.0.1' WITH GRANT OPTION;
            """.formatted(PASSWORD);

    private MySqlServer(ServerHost host, int port, String credentials) {
        super(host, port, credentials + "&allowPublicKeyRetrieval=true");
    }

    /**
     * Starts a new, empty server, and returns when it accepts connections.
     *
     * @throws IllegalStateException if MySQL is not installed or does not start; the message says what is missing
     */
    public static MySqlServer start() {
        return startWith();
    }

    /** As {@link #start()}, with additional command-line options, for example {@code "--gtid-mode=ON"}. */
    public static MySqlServer startWith(String... options) {
        if (ServerSources.here().inContainer(ServerKind.MYSQL, options)) {
            return startInContainer(Map.of(), options);
        }
        int port = FreePort.find();
        String program = program().toString();
        ServerHost host = SqlProcess.begin(
                ServerKind.MYSQL,
                directory -> List.of(program, "--initialize-insecure", "--init-file=" + rootFile(directory)),
                command(program, port, "127.0.0.1", options));
        return ready(new MySqlServer(host, port, CREDENTIALS));
    }

    private static Path rootFile(Path directory) {
        try {
            return Files.writeString(directory.resolve("root.sql"), ROOT);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Finds MySQL's program {@code mysqld} on this machine.
     *
     * @throws IllegalStateException if there is none
     */
    static Path program() {
        return firstOfMySql(InstalledPrograms.all("mysqld", directoriesOfArchives()));
    }

    static Path firstOfMySql(Stream<Path> programs) {
        return programs.filter(program -> !ServerProgram.belongsTo("MariaDB", program))
                .findFirst()
                .orElseThrow(() -> MissingServer.because("MySQL's own mysqld is neither on the PATH nor in /usr/sbin,"
                        + " /usr/local/mysql/bin or /opt/mysql*/bin; that of MariaDB does not count"));
    }

    /** Where MySQL is usually unpacked beside a distribution's MariaDB. Higher versions come first. */
    private static List<String> directoriesOfArchives() {
        String[] inOpt = Objects.requireNonNullElse(new File("/opt").list(), new String[0]);
        return Stream.concat(
                        Stream.of("/usr/local/mysql/bin"),
                        Stream.of(inOpt)
                                .filter(name -> name.startsWith("mysql"))
                                .sorted(Comparator.reverseOrder())
                                .map(name -> "/opt/" + name + "/bin"))
                .toList();
    }

    /** Starts a container with additional environment variables. */
    static MySqlServer startInContainer(Map<String, String> more, String... options) {
        int port = FreePort.find();
        return ready(begin(SharedNetwork.of(List.of(port)), port, more, options));
    }

    /**
     * Starts two servers that can reach each other.
     *
     * @param options gives the options of the servers 1 and 2
     */
    static List<SqlServer> startPair(IntFunction<String[]> options) {
        if (!ServerSources.here().inContainer(ServerKind.MYSQL)) {
            return forEach(List.of(1, 2), id -> startWith(options.apply(id)));
        }
        List<Integer> ports = List.of(FreePort.find(), FreePort.find());
        SharedNetwork network = SharedNetwork.of(ports);
        return awaitAll(forEach(List.of(1, 2), id -> begin(network, ports.get(id - 1), Map.of(), options.apply(id))));
    }

    private static MySqlServer begin(SharedNetwork network, int port, Map<String, String> more, String... options) {
        Map<String, String> environment = new HashMap<>(ENVIRONMENT);
        environment.putAll(more);
        List<String> command = command("mysqld", port, network.listenAddress(), options);
        ServerHost host = new ContainerHost(ServerKind.MYSQL, command, environment, Map.of(), network);
        return new MySqlServer(host, port, CREDENTIALS);
    }

    /**
     * Starts a server like {@link #start}, in a container that has a network of its own. So {@link #disconnect} works.
     */
    public static MySqlServer startOnOwnNetwork() {
        ServerSources.here().requireContainer(ServerKind.MYSQL);
        int port = FreePort.find();
        NetworkedHost host = new NetworkedHost(ServerKind.MYSQL, port, command("mysqld", port, "0.0.0.0"), ENVIRONMENT);
        return ready(new MySqlServer(host, host.port(), CREDENTIALS));
    }

    private static List<String> command(String program, int port, String address, String... options) {
        Stream<String> usual = Stream.of(
                program,
                "--port=" + port,
                "--bind-address=" + address,
                "--mysqlx=OFF",
                "--skip-name-resolve",
                "--skip-log-bin",
                "--performance-schema=OFF", // it would take half of the start time
                "--innodb-buffer-pool-size=32M",
                "--innodb-redo-log-capacity=32M",
                "--innodb-flush-log-at-trx-commit=1",
                "--max-connections=300");
        return Stream.concat(usual, Stream.of(options)).toList();
    }

    /** Connects to an external server at {@code user:password@host:port}. The user must be able to create databases. */
    static MySqlServer given(String address) {
        SqlAddress parsed = SqlAddress.parse(ServerKind.MYSQL, address);
        GivenHost host = new GivenHost(ServerKind.MYSQL, parsed.address());
        return ready(new MySqlServer(host, host.port(), parsed.credentials() + IF_POSSIBLE_TLS));
    }

    private static MySqlServer ready(MySqlServer server) {
        server.awaitReady();
        return server;
    }
}
