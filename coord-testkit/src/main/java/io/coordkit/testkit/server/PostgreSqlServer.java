package io.coordkit.testkit.server;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/**
 * A PostgreSQL server for tests, on the loopback interface. Its data is deleted with the server. Its buffers are small,
 * but a commit is on disk before it is acknowledged, as in production. So {@link #kill9()} loses no acknowledged
 * commit. Up to 100 transactions can be prepared at the same time, which XA needs and PostgreSQL does not allow by
 * default.
 *
 * <p>If the server runs as a process and not in a container, it needs the programs {@code postgres} and {@code initdb}
 * (package postgresql on Debian).
 *
 * <p>Thread-safe. The server stops in {@link #close()}, or when the JVM exits. If the JVM is killed, the server may
 * continue to run.
 */
public final class PostgreSqlServer extends SqlServer {
    static final String USER = "postgres";
    static final String PASSWORD = "test-only";

    private static final String CREDENTIALS = "user=" + USER + "&password=" + PASSWORD + "&sslmode=disable";
    private static final String FIRST_DATABASE = "postgres"; // exists on each server
    /** The second state occurs if two clients create the same database at the same time. */
    private static final Set<String> DUPLICATE_DATABASE = Set.of("42P04", "23505");
    /** The SQLState of a server that is still starting. */
    private static final String CANNOT_CONNECT_NOW = "57P03";
    /** Version 3.0 of the protocol, and the parameters of a connection. */
    private static final byte[] LOGIN = ("\0\3\0\0user\0" + USER + "\0\0").getBytes(StandardCharsets.US_ASCII);

    private PostgreSqlServer(ServerHost host, int port, String credentials) {
        super(host, port, credentials);
    }

    /** Connects to an external server at {@code user:password@host:port}. The user must be able to create databases. */
    static PostgreSqlServer given(String address) {
        SqlAddress parsed = SqlAddress.parse(ServerKind.POSTGRESQL, address);
        GivenHost host = new GivenHost(ServerKind.POSTGRESQL, parsed.address());
        return ready(new PostgreSqlServer(host, host.port(), parsed.credentials()));
    }

    /**
     * Starts a new, empty server, and returns when it accepts connections.
     *
     * @param options additional settings, for example {@code "--max_prepared_transactions=0"}
     * @throws IllegalStateException if PostgreSQL is not installed or does not start; the message says what is missing
     */
    public static PostgreSqlServer start(String... options) {
        if (ServerSources.here().inContainer(ServerKind.POSTGRESQL, options)) {
            int port = FreePort.find();
            return startContainer(SharedNetwork.of(List.of(port)), port, List.of("postgres"), options);
        }
        return startProcess(PostgreSqlData::create, options);
    }

    /** Starts a primary and its streaming standby, in containers or as processes, as {@link #start} would. */
    static List<SqlServer> startPair() {
        if (!ServerSources.here().inContainer(ServerKind.POSTGRESQL)) {
            return startProcessPair();
        }
        int port = FreePort.find();
        int standbyPort = FreePort.find();
        SharedNetwork network = SharedNetwork.of(List.of(port, standbyPort));
        return pair(
                startContainer(network, port, List.of("postgres")),
                primary -> startContainer(network, standbyPort, PostgreSqlData.standbyInContainer(primary)));
    }

    /** As {@link #startPair}, but always as processes. */
    static List<SqlServer> startProcessPair() {
        return pair(
                startProcess(PostgreSqlData::create),
                primary -> startProcess((version, directory) -> PostgreSqlData.createStandbyOf(primary, directory)));
    }

    private static List<SqlServer> pair(SqlServer primary, UnaryOperator<SqlServer> startStandby) {
        try {
            return List.of(primary, startStandby.apply(primary));
        } catch (RuntimeException e) {
            primary.close();
            throw e;
        }
    }

    private static PostgreSqlServer startContainer(
            SharedNetwork network, int port, List<String> program, String... options) {
        List<String> command = new ArrayList<>(program);
        command.addAll(settings(port, network.listenAddress(), options));
        // Without the option, the image accepts every password from its own address, which tests may use.
        Map<String, String> environment =
                Map.of("POSTGRES_PASSWORD", PASSWORD, "POSTGRES_INITDB_ARGS", "--auth-host=scram-sha-256");
        ServerHost host = new ContainerHost(ServerKind.POSTGRESQL, command, environment, Map.of(), network);
        return ready(new PostgreSqlServer(host, port, CREDENTIALS));
    }

    /** @param createData see {@link PostgreSqlProcess#begin} */
    private static PostgreSqlServer startProcess(BiConsumer<String, Path> createData, String... options) {
        int port = FreePort.find();
        ServerHost host = PostgreSqlProcess.begin(settings(port, "127.0.0.1", options), createData);
        return ready(new PostgreSqlServer(host, port, CREDENTIALS));
    }

    private static List<String> settings(int port, String address, String... options) {
        List<String> settings = new ArrayList<>(List.of(
                "--port=" + port,
                "--listen_addresses=" + address,
                "--shared_buffers=32MB",
                "--max_connections=300",
                "--max_prepared_transactions=100"));
        settings.addAll(List.of(options));
        return settings;
    }

    private static PostgreSqlServer ready(PostgreSqlServer server) {
        server.awaitReady();
        return server;
    }

    @Override
    String jdbcUrl(String database, String parameters) {
        return "jdbc:postgresql://" + address() + "/" + (database.isEmpty() ? FIRST_DATABASE : database) + "?"
                + parameters + "&connectTimeout=10";
    }

    @Override
    void createDatabase(String name, Statement statement) throws SQLException {
        try {
            statement.execute("CREATE DATABASE \"" + name + '"');
        } catch (SQLException e) {
            if (!DUPLICATE_DATABASE.contains(e.getSQLState())) {
                throw e;
            }
        }
    }

    /** Whether the server answers a login. While it starts, it rejects all logins. */
    @Override
    boolean isReady() {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port()), GREETING_MILLIS);
            socket.setSoTimeout(GREETING_MILLIS);
            int length = Integer.BYTES + LOGIN.length;
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(length).putInt(length).put(LOGIN).array());
            InputStream answer = socket.getInputStream();
            return switch (answer.read()) {
                case 'R' -> true; // asks for a password
                case 'E' -> !new String(answer.readAllBytes(), StandardCharsets.US_ASCII).contains(CANNOT_CONNECT_NOW);
                default -> false;
            };
        } catch (IOException notYet) {
            return false;
        }
    }
}
