package io.coordkit.testkit.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An etcd server on loopback, alone or as a member of a cluster. Its data is deleted with the server. Acknowledged
 * writes are on disk, as in production, so {@link #kill9()} loses none of them.
 *
 * <p>If the server runs as a process and not in a container, it needs the program {@code etcd} (package etcd-server on
 * Debian).
 *
 * <p>Thread-safe. The server ends in {@link #close()}, or when the JVM exits. If the JVM is killed, the server may
 * continue to run.
 */
public final class EtcdServer extends HostedServer {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final Duration READY_WAIT = Duration.ofSeconds(2);
    private static final int NO_PORT = 0;
    private static final String LOOPBACK = "127.0.0.1";
    private static final String CONTAINER_DATA = "/var/etcd/data";

    private final Member member;

    private EtcdServer(ServerHost host, Member member) {
        super(host, member.port());
        this.member = member;
    }

    /** Connects to an external server at the given address. Tests must not stop this server. */
    static EtcdServer given(String address) {
        return given(ServerKind.ETCD.variable(), address);
    }

    /**
     * Connects to an external server. Tests must not stop this server.
     *
     * @param variable the environment variable that contains the address
     */
    static EtcdServer given(String variable, String address) {
        GivenHost host = new GivenHost(ServerKind.ETCD, variable, address);
        EtcdServer server = new EtcdServer(host, new Member("given", host.port(), NO_PORT, host.port()));
        server.awaitReady();
        return server;
    }

    /**
     * The name and the ports of one member of a cluster. The port for metrics also reports whether the member is
     * healthy, and needs neither TLS nor credentials.
     */
    private record Member(String name, int port, int peerPort, int metricsPort) {
        static Member named(String name) {
            return new Member(name, FreePort.find(), FreePort.find(), FreePort.find());
        }

        String peer() {
            return "http://" + LOOPBACK + ":" + peerPort;
        }
    }

    /**
     * Starts a new, empty server that does not belong to a cluster.
     *
     * @param options additional command-line options, for example {@code "--auto-compaction-retention", "1"}. With
     *     {@code --cert-file} the server accepts only TLS.
     * @throws IllegalStateException if etcd is not installed or does not start; the message says what is missing
     */
    public static EtcdServer start(String... options) {
        return startCluster(1, options).get(0);
    }

    /** Starts new, empty servers that form one cluster. Returns when the cluster has a leader. */
    public static List<EtcdServer> startCluster(int size, String... options) {
        List<Member> members = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            members.add(Member.named("m" + i));
        }
        String cluster = members.stream()
                .map(member -> member.name() + "=" + member.peer())
                .collect(Collectors.joining(","));
        Function<Member, ServerHost> hosts = ServerSources.here().inContainer(ServerKind.ETCD, options)
                ? containers(members, cluster, options)
                : processes(cluster, options);
        List<EtcdServer> servers = new ArrayList<>();
        try {
            members.forEach(member -> servers.add(new EtcdServer(hosts.apply(member), member)));
            servers.forEach(EtcdServer::awaitReady);
            return servers;
        } catch (RuntimeException e) {
            servers.forEach(EtcdServer::close);
            throw e;
        }
    }

    private static Function<Member, ServerHost> containers(List<Member> members, String cluster, String... options) {
        SharedNetwork network = SharedNetwork.of(members.stream()
                .flatMap(member -> Stream.of(member.port(), member.metricsPort()))
                .toList());
        return member -> new ContainerHost(
                ServerKind.ETCD,
                command("etcd", member, cluster, CONTAINER_DATA, network.listenAddress(), options),
                Map.of(),
                Map.of(),
                network);
    }

    private static Function<Member, ServerHost> processes(String cluster, String... options) {
        String binary = InstalledPrograms.find("etcd", "etcd-server").toString();
        ServerProgram program = ServerProgram.asking("etcd", "the program " + binary, List.of(binary, "--version"));
        return member -> {
            Path directory = TemporaryDirectory.create("coordkit-etcd-");
            List<String> command =
                    command(binary, member, cluster, data(directory).toString(), LOOPBACK, options);
            return new ProcessHost(program, command, Map.of(), directory, all -> TemporaryDirectory.delete(data(all)));
        };
    }

    private static Path data(Path directory) {
        return directory.resolve("data");
    }

    private static List<String> command(
            String binary, Member member, String cluster, String data, String address, String... options) {
        String scheme = List.of(options).contains("--cert-file") ? "https://" : "http://";
        String port = ":" + member.port();
        List<String> command = new ArrayList<>(List.of(binary, "--name", member.name(), "--data-dir", data));
        command.addAll(List.of("--listen-client-urls", scheme + address + port));
        command.addAll(List.of("--advertise-client-urls", scheme + LOOPBACK + port));
        command.addAll(List.of("--listen-peer-urls", member.peer(), "--initial-advertise-peer-urls", member.peer()));
        command.addAll(List.of("--listen-metrics-urls", "http://" + address + ":" + member.metricsPort()));
        command.addAll(List.of("--initial-cluster", cluster, "--initial-cluster-token", cluster));
        command.addAll(List.of("--logger", "zap", "--log-outputs", "stderr"));
        command.addAll(List.of(options));
        return command;
    }

    @Override
    String askVersion() {
        String answer = get(port(), "/version", MAX_WAIT);
        return ServerProgram.version(answer.substring(answer.indexOf("etcdserver") + 1)); // not the version of HTTP
    }

    /** Whether the server leads its cluster. */
    public boolean isLeader() {
        return get(member.metricsPort(), "/metrics", MAX_WAIT).contains("etcd_server_is_leader 1");
    }

    /** Whether the server reports that its cluster has a leader and that it can commit writes. */
    @Override
    boolean isReady() {
        return get(member.metricsPort(), "/health", READY_WAIT).contains("\"health\":\"true\"");
    }

    /** Sends an HTTP request to the given port and returns the answer; empty if there is none in time. */
    private static String get(int port, String path, Duration maxWait) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) maxWait.toMillis());
            socket.getOutputStream().write(("GET " + path + " HTTP/1.0\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        } catch (IOException noAnswer) {
            return "";
        }
    }
}
