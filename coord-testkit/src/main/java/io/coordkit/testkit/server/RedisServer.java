package io.coordkit.testkit.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A Redis server for tests, on the loopback interface. It keeps its data only in memory, so it is empty after a
 * restart. Servers from {@link #startDurable} and similar methods keep their data on disk. The server runs in a
 * container or as a local process. As a process it is Redis 7.0.15, from the embedded-redis artifact. A server with TLS
 * or a faked clock is always a local process.
 *
 * <p>Thread-safe. The server stops in {@link #close()}, or when the JVM exits. If the JVM is killed, the server may
 * continue to run.
 */
public final class RedisServer extends HostedServer {
    private static final String DATA = "data";
    private static final String CONTAINER_DATA = "/data";
    private static final String LOOPBACK = "127.0.0.1";
    private static final List<String> DURABLE = List.of("--appendonly", "yes", "--appendfsync", "always");
    private static final String VALKEY_VERSION = "valkey_version";
    private static final int NO_TLS = 0;

    private final int tlsPort;
    private final String knownAs;

    private RedisServer(ServerHost host, int port, int tlsPort) {
        this(host, port, tlsPort, LOOPBACK + ":" + (tlsPort == NO_TLS ? port : tlsPort));
    }

    private RedisServer(ServerHost host, int port, int tlsPort, String knownAs) {
        super(host, port);
        this.tlsPort = tlsPort;
        this.knownAs = knownAs;
    }

    /** Connects to an external server at the given address. Tests must not stop this server. */
    static RedisServer given(String address) {
        return given(ServerKind.REDIS.variable(), address);
    }

    /**
     * Connects to an external server. Tests must not stop this server.
     *
     * @param variable the environment variable that contains the address
     */
    static RedisServer given(String variable, String address) {
        GivenHost host = new GivenHost(ServerKind.REDIS, variable, address);
        return ready(new RedisServer(host, host.port(), NO_TLS, address));
    }

    /**
     * Starts a server that keeps its data only in memory.
     *
     * @param options additional command-line options, for example {@code "--maxmemory", "64mb"}
     * @throws IllegalStateException if the server does not start; the message contains its output
     */
    public static RedisServer start(String... options) {
        return ready(begin(RedisAddresses.find(1, null, options), options));
    }

    /**
     * Starts a server like {@link #start}, which also accepts TLS at {@link #tlsUri}. For TLS, clients need a
     * certificate from the same authority as the server's, for example {@link TestCertificates#clientKeyStore}.
     */
    public static RedisServer startTls(TestCertificates certificates, String... options) {
        return ready(begin(RedisAddresses.find(1, certificates, options), options));
    }

    /** Starts a server like {@link #start}, but acknowledged writes are on disk. So a restart loses nothing. */
    public static RedisServer startDurable(String... options) {
        return start(concat(DURABLE, options));
    }

    /**
     * Starts a server like {@link #startDurable}, in a container that has a network of its own. So {@link #disconnect}
     * works.
     */
    public static RedisServer startDurableOnOwnNetwork(String... options) {
        ServerSources.here().requireContainer(ServerKind.REDIS);
        int port = FreePort.find();
        List<String> command = common(port, CONTAINER_DATA, "0.0.0.0");
        command.addAll(DURABLE);
        command.addAll(List.of(options));
        NetworkedHost host = new NetworkedHost(ServerKind.REDIS, port, command, Map.of());
        return ready(new RedisServer(host, host.port(), NO_TLS));
    }

    /**
     * Starts a server like {@link #startDurable}, which uses the given clock. The program {@code redis-server} must be
     * installed on this machine (package redis-server on Debian); see also {@link FakedClock}.
     */
    public static RedisServer startUnder(FakedClock clock) {
        int port = FreePort.findWithBus();
        Path directory = newDirectory();
        String[] arguments = concat(common(port, data(directory), LOOPBACK), DURABLE.toArray(String[]::new));
        return ready(begin(RedisProgram.installed(), port, NO_TLS, clock.environment(), directory, arguments));
    }

    /** Starts several servers that are independent of each other. */
    public static List<RedisServer> startSeveral(int count, String... options) {
        return startSeveral(count, null, options);
    }

    /**
     * Starts several servers that are independent of each other. If certificates are given, each server also accepts
     * TLS; see {@link #startTls}.
     */
    static List<RedisServer> startSeveral(int count, @Nullable TestCertificates certificates, String... options) {
        RedisAddresses addresses = RedisAddresses.find(count, certificates, options);
        return awaitAll(forEach(Collections.nCopies(count, options), own -> begin(addresses, own)));
    }

    /** Starts a server without waiting until it is ready. */
    static RedisServer begin(RedisAddresses addresses, String... options) {
        int port = addresses.nextPort();
        SharedNetwork network = addresses.network();
        if (network != null) {
            List<String> common = common(port, CONTAINER_DATA, network.listenAddress());
            return inContainer(port, network, Map.of(), concat(common, options));
        }
        TestCertificates certificates = addresses.certificates();
        int tlsPort = certificates == null ? NO_TLS : FreePort.findWithBus();
        Path directory = newDirectory();
        List<String> common = common(port, data(directory), LOOPBACK);
        tls(certificates, tlsPort).forEach((name, value) -> common.addAll(List.of("--" + name, value)));
        return begin(port, tlsPort, directory, concat(common, options));
    }

    private static List<String> common(int port, String data, String address) {
        List<String> options = new ArrayList<>(List.of("--port", Integer.toString(port), "--bind", address));
        options.addAll(List.of("--protected-mode", "no", "--save", "", "--dir", data));
        return options;
    }

    private static RedisServer inContainer(
            int port, SharedNetwork network, Map<String, String> files, String... arguments) {
        // The entry point of the image adds the program, which has another name in Valkey.
        List<String> command = List.of(arguments);
        return new RedisServer(new ContainerHost(ServerKind.REDIS, command, Map.of(), files, network), port, NO_TLS);
    }

    private static Map<String, String> tls(@Nullable TestCertificates certificates, int port) {
        return certificates == null
                ? Map.of()
                : Map.of(
                        "tls-port", Integer.toString(port),
                        "tls-cert-file", certificates.serverCertificate().toString(),
                        "tls-key-file", certificates.serverKey().toString(),
                        "tls-ca-cert-file", certificates.ca().toString());
    }

    /** Starts a sentinel with the given configuration lines, without waiting until it is ready. */
    static RedisServer beginSentinel(RedisAddresses addresses, List<String> configuration) {
        int port = addresses.nextPort();
        SharedNetwork network = addresses.network();
        if (network != null) {
            String file = CONTAINER_DATA + "/sentinel.conf";
            List<String> lines = sentinelLines(port, CONTAINER_DATA, network.listenAddress());
            lines.addAll(configuration);
            return inContainer(port, network, Map.of(file, String.join("\n", lines) + "\n"), file, "--sentinel");
        }
        TestCertificates certificates = addresses.certificates();
        int tlsPort = certificates == null ? NO_TLS : FreePort.find();
        Path directory = newDirectory();
        Path file = directory.resolve("sentinel.conf");
        List<String> lines = sentinelLines(port, data(directory), LOOPBACK);
        tls(certificates, tlsPort).forEach((name, value) -> lines.add(name + " \"" + value + "\""));
        lines.addAll(configuration);
        try {
            Files.write(file, lines);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return begin(port, tlsPort, directory, file.toString(), "--sentinel");
    }

    private static List<String> sentinelLines(int port, String data, String address) {
        return new ArrayList<>(List.of("port " + port, "bind " + address, "protected-mode no", "dir \"" + data + "\""));
    }

    private static RedisServer begin(int port, int tlsPort, Path directory, String... arguments) {
        return begin(RedisProgram.shared(), port, tlsPort, Map.of(), directory, arguments);
    }

    private static RedisServer begin(
            RedisProgram program,
            int port,
            int tlsPort,
            Map<String, String> environment,
            Path directory,
            String... arguments) {
        List<String> command = List.of(concat(List.of(program.path().toString()), arguments));
        ServerHost host =
                new ProcessHost(program.description(), command, environment, directory, RedisServer::eraseData);
        return new RedisServer(host, port, tlsPort);
    }

    private static RedisServer ready(RedisServer server) {
        server.awaitReady();
        return server;
    }

    private static Path newDirectory() {
        Path directory = TemporaryDirectory.create("coordkit-redis-");
        createData(directory);
        return directory;
    }

    private static void createData(Path directory) {
        try {
            Files.createDirectory(directory.resolve(DATA));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String data(Path directory) {
        return directory.resolve(DATA).toString();
    }

    private static String[] concat(List<String> first, String... second) {
        return Stream.concat(first.stream(), Stream.of(second)).toArray(String[]::new);
    }

    /** The URI, for example {@code redis://127.0.0.1:40123}. */
    public String uri() {
        return "redis://" + address();
    }

    /**
     * The URI for TLS, for example {@code rediss://127.0.0.1:40124}.
     *
     * @throws IllegalStateException if the server was started without TLS
     */
    public String tlsUri() {
        if (tlsPort == NO_TLS) {
            throw new IllegalStateException(this + " was started without TLS");
        }
        return "rediss://127.0.0.1:" + tlsPort;
    }

    /** The port that other Redis servers and their clients use. It is the TLS port if the server has one. */
    int peerPort() {
        return tlsPort == NO_TLS ? port() : tlsPort;
    }

    /** Whether {@link #peerPort} uses TLS. */
    boolean hasTls() {
        return tlsPort != NO_TLS;
    }

    /** The host and port by which sentinels know this server. */
    String knownAs() {
        return knownAs;
    }

    /** The loopback address with {@link #peerPort}, for example {@code 127.0.0.1:40124}. */
    String peerAddress() {
        return "127.0.0.1:" + peerPort();
    }

    /**
     * Sends one command and returns the answer as text, with one line for each element of an array.
     *
     * @throws IllegalStateException if the server answers with an error, or not within 5 s
     */
    public String command(String... words) {
        try {
            return RedisWire.ask(port(), words);
        } catch (IOException e) {
            throw new IllegalStateException(this + " did not carry out " + words[0] + ": " + e.getMessage(), e);
        }
    }

    /**
     * The value of a field in the server's answer to {@code INFO}, for example of {@code role}; empty if the field is
     * missing.
     */
    public String info(String field) {
        return field(command("INFO", "all"), field);
    }

    /** Finds the line {@code name:value} in the given lines, and returns the value; empty if there is no such line. */
    static String field(String lines, String name) {
        Matcher line =
                Pattern.compile("(?m)^" + Pattern.quote(name) + ":(.*?)\\r?$").matcher(lines);
        return line.find() ? line.group(1) : "";
    }

    @Override
    boolean isReady() {
        try {
            return "PONG".equals(RedisWire.ask(port(), "PING"));
        } catch (IOException e) {
            return String.valueOf(e.getMessage()).contains("NOAUTH");
        }
    }

    @Override
    String askVersion() {
        // Valkey always gives 7.2.4 as its redis_version.
        String valkey = info(VALKEY_VERSION);
        return valkey.isEmpty() ? info("redis_version") : valkey;
    }

    @Override
    String askProduct() {
        return info(VALKEY_VERSION).isEmpty() ? super.askProduct() : "Valkey";
    }

    private static void eraseData(Path directory) {
        TemporaryDirectory.delete(directory.resolve(DATA));
        createData(directory);
    }
}
