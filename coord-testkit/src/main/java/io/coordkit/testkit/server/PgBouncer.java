package io.coordkit.testkit.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;

/**
 * A PgBouncer in transaction mode, in front of a {@link PostgreSqlServer}. It serves all databases and accounts of the
 * server. The transactions of a connection take turns on several sessions of the server. So a {@code SET} affects other
 * clients, and a {@code LISTEN} is accepted but receives no notifications.
 *
 * <p>It needs the program {@code pgbouncer} (package pgbouncer on Debian). It always runs as a process, also if the
 * server runs in a container.
 *
 * <p>Thread-safe. It ends in {@link #close()}, or when the JVM exits. If the JVM is killed, it may continue to run.
 */
public final class PgBouncer extends HostedServer {
    /** PgBouncer refuses to run as root. If the tests run as root, it runs as this user. */
    private static final String UNPRIVILEGED = "nobody";
    /** With {@code auth_user}, PgBouncer reads the passwords of all other accounts from the server. */
    private static final String SETTINGS = """
            [databases]
            * = host=127.0.0.1 port=%d auth_user=%s
            [pgbouncer]
            listen_addr = 127.0.0.1
            listen_port = %d
            unix_socket_dir =
            auth_type = md5
            auth_file = %s
            pool_mode = transaction
            server_round_robin = 1
            min_pool_size = 2
            default_pool_size = 40
            max_client_conn = 300
            ignore_startup_parameters = extra_float_digits
            log_connections = 0
            log_disconnections = 0
            """;

    private final PostgreSqlServer server;

    private PgBouncer(ServerHost host, int port, PostgreSqlServer server) {
        super(host, port);
        this.server = server;
    }

    /**
     * Starts a new PgBouncer, and returns when it accepts connections. If the program is not installed, the calling
     * test is skipped.
     *
     * @param server the server behind it; its user must be a superuser
     * @throws IllegalStateException if PgBouncer does not start
     */
    public static PgBouncer start(PostgreSqlServer server) {
        String binary = programOrSkip();
        ServerProgram program =
                ServerProgram.asking("PgBouncer", "the program " + binary, List.of(binary, "--version"));
        int port = FreePort.find();
        Path directory = TemporaryDirectory.create("coordkit-pgbouncer-");
        ServerHost host;
        try {
            List<String> command = configure(binary, server, port, directory);
            host = new ProcessHost(program, command, Map.of(), directory, hasNoData -> {});
        } catch (RuntimeException e) {
            TemporaryDirectory.delete(directory);
            throw e;
        }
        PgBouncer bouncer = new PgBouncer(host, port, server);
        bouncer.awaitReady();
        return bouncer;
    }

    private static String programOrSkip() {
        try {
            return InstalledPrograms.find("pgbouncer", "pgbouncer").toString();
        } catch (IllegalStateException missing) {
            return Assumptions.abort(missing::getMessage);
        }
    }

    /** Writes the configuration files, and returns the command that uses them. */
    private static List<String> configure(String binary, PostgreSqlServer server, int port, Path directory) {
        try {
            String user = server.credential("user");
            Path accounts = Files.writeString(
                    directory.resolve("accounts"), quoted(user) + " " + quoted(server.credential("password")) + "\n");
            Path settings = Files.writeString(
                    directory.resolve("pgbouncer.ini"), SETTINGS.formatted(server.port(), user, port, accounts));
            List<String> command = new ArrayList<>(List.of(binary));
            if (TemporaryDirectory.IS_ROOT) {
                TemporaryDirectory.setOwner(directory, UNPRIVILEGED);
                command.add("--user=" + UNPRIVILEGED);
            }
            command.add(settings.toString());
            return command;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String quoted(String text) {
        return '"' + text.replace("\"", "\"\"") + '"';
    }

    /**
     * The JDBC URL that reaches the same database, with the same account, through this PgBouncer. It turns off prepared
     * statements on the server, which PgBouncer supports only from version 1.21.
     *
     * @param direct a JDBC URL of the server, for example from {@link SqlServer#createDatabase(String)}
     * @throws IllegalArgumentException if the URL belongs to another server
     */
    public String inFrontOf(String direct) {
        String address = "//" + server.address() + "/";
        if (!direct.contains(address)) {
            throw new IllegalArgumentException("direct must be a JDBC URL of " + server);
        }
        return direct.replace(address, "//" + address() + "/") + (direct.contains("?") ? "&" : "?")
                + "prepareThreshold=0";
    }

    @Override
    String askVersion() {
        throw new IllegalStateException("The program has already reported the version of " + this);
    }

    @Override
    boolean isReady() {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port())) {
            return socket.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }
}
