package io.coordkit.testkit.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A ZooKeeper server on loopback, alone or as a member of an ensemble. Its data is deleted with the server.
 * Acknowledged writes survive {@link #kill9()}, but not a power failure, because the server does not wait for the disk.
 * Its tick time is 200 ms, and it accepts session timeouts from 400 ms to one hour, so that tests can be quick.
 *
 * <p>If the server runs as a process and not in a container, it needs the program {@code java} and the jars of
 * ZooKeeper. These are those of Debian's package zookeeper, or else of the installation whose {@code zkServer.sh} or
 * {@code zkServer} is on the PATH.
 *
 * <p>Thread-safe. The server ends in {@link #close()}, or when the JVM exits. If the JVM is killed, the server may
 * continue to run.
 */
public final class ZooKeeperServer extends HostedServer {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final Duration READY_WAIT = Duration.ofSeconds(2);
    private static final List<String> JVM_OPTIONS = List.of(
            "-Xmx256m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:C1MaxInlineSize=12",
            "-Xmn16m",
            "-XX:-UsePerfData",
            "-Dzookeeper.forceSync=no",
            "-Dzookeeper.preAllocSize=256",
            "-Dznode.container.checkIntervalMs=1000");

    private ZooKeeperServer(ServerHost host, int port) {
        super(host, port);
    }

    /**
     * Connects to an external server at the given address. The server must allow the command {@code srvr}. Tests must
     * not stop this server.
     */
    static ZooKeeperServer given(String address) {
        return given(ServerKind.ZOOKEEPER.variable(), address);
    }

    /**
     * Connects to an external server, which must allow the command {@code srvr}. Tests must not stop this server.
     *
     * @param variable the environment variable that contains the address
     */
    static ZooKeeperServer given(String variable, String address) {
        GivenHost host = new GivenHost(ServerKind.ZOOKEEPER, variable, address);
        ZooKeeperServer server = new ZooKeeperServer(host, host.port());
        server.awaitReady();
        return server;
    }

    /** The number of a member in its ensemble, and the ports of this member. */
    private record Member(int id, int port, int peerPort, int electionPort) {
        static Member numbered(int id) {
            return new Member(id, FreePort.find(), FreePort.find(), FreePort.find());
        }

        String asPeer() {
            return "server." + id + "=127.0.0.1:" + peerPort + ":" + electionPort;
        }
    }

    /**
     * Starts a new, empty server that does not belong to an ensemble.
     *
     * @param settings additional configuration lines, which override the defaults, for example
     *     {@code "minSessionTimeout=4000"}
     * @throws IllegalStateException if ZooKeeper is not installed or does not start; the message says what is missing
     */
    public static ZooKeeperServer start(String... settings) {
        return startEnsemble(1, settings).get(0);
    }

    /** Starts a server like {@link #start}, which uses the given clock. */
    public static ZooKeeperServer startUnder(FakedClock clock) {
        return startEnsemble(1, members -> processes(clock.environment())).get(0);
    }

    /** Starts new, empty servers that form one ensemble, and returns when they accept requests. */
    public static List<ZooKeeperServer> startEnsemble(int size, String... settings) {
        Function<List<Member>, Hosts> hosts = ServerSources.here().inContainer(ServerKind.ZOOKEEPER, settings)
                ? ZooKeeperServer::containers
                : members -> processes(Map.of());
        return startEnsemble(size, hosts, settings);
    }

    /** Starts an ensemble that keeps its leader if a busy machine does not run a member for up to 30 s. */
    static List<ZooKeeperServer> startSteadyEnsemble(int size) {
        return startEnsemble(size, "syncLimit=150");
    }

    /**
     * Starts one member of an ensemble. The implementation adds the directory for the data to the given configuration.
     */
    private interface Hosts {
        ServerHost begin(Member member, List<String> configuration);
    }

    /**
     * Starts an ensemble. If the start fails, tries once more, because ZooKeeper sometimes accepts connections after
     * its start but does not read from them.
     */
    private static List<ZooKeeperServer> startEnsemble(
            int size, Function<List<Member>, Hosts> hosts, String... settings) {
        try {
            return startOnce(size, hosts, settings);
        } catch (IllegalStateException e) {
            System.out.println("Starting ZooKeeper again after a failure: " + e.getMessage());
            return startOnce(size, hosts, settings);
        }
    }

    private static List<ZooKeeperServer> startOnce(int size, Function<List<Member>, Hosts> hosts, String... settings) {
        List<Member> members = new ArrayList<>();
        for (int i = 1; i <= size; i++) {
            members.add(Member.numbered(i));
        }
        Hosts begun = hosts.apply(members);
        List<ZooKeeperServer> servers = new ArrayList<>();
        try {
            for (Member member : members) {
                ServerHost host = begun.begin(member, configuration(member, members, settings));
                servers.add(new ZooKeeperServer(host, member.port()));
            }
            servers.forEach(ZooKeeperServer::awaitReady);
            return servers;
        } catch (RuntimeException e) {
            servers.forEach(ZooKeeperServer::close);
            throw e;
        }
    }

    private static Hosts containers(List<Member> members) {
        SharedNetwork network =
                SharedNetwork.of(members.stream().map(Member::port).toList());
        return (member, configuration) -> {
            List<String> lines = new ArrayList<>(configuration);
            lines.add("clientPortAddress=" + network.listenAddress());
            lines.add("dataDir=/data");
            return new ContainerHost(
                    ServerKind.ZOOKEEPER,
                    List.of("zkServer.sh", "start-foreground"),
                    Map.of("ZOO_MY_ID", Integer.toString(member.id()), "JVMFLAGS", String.join(" ", JVM_OPTIONS)),
                    Map.of("/conf/zoo.cfg", String.join("\n", lines) + "\n"),
                    network);
        };
    }

    private static Hosts processes(Map<String, String> environment) {
        String jars = ZooKeeperJars.classPath();
        Path java = InstalledPrograms.find("java", "default-jre-headless");
        ServerProgram program = ServerProgram.asking("ZooKeeper", "the jars " + jars, versionCommand(java, jars));
        return (member, configuration) -> {
            Path directory = TemporaryDirectory.create("coordkit-zookeeper-");
            List<String> lines = new ArrayList<>(configuration);
            lines.add("dataDir=" + data(directory));
            try {
                Files.createDirectories(data(directory));
                Files.writeString(data(directory).resolve("myid"), Integer.toString(member.id()));
                Files.write(directory.resolve("zoo.cfg"), lines);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return new ProcessHost(
                    program,
                    command(java, jars, directory),
                    environment,
                    directory,
                    all -> TemporaryDirectory.delete(data(all).resolve("version-2")));
        };
    }

    private static Path data(Path directory) {
        return directory.resolve("data");
    }

    private static List<String> configuration(Member member, List<Member> members, String... settings) {
        List<String> lines = new ArrayList<>(List.of(
                "tickTime=200",
                "minSessionTimeout=400",
                "maxSessionTimeout=3600000",
                "initLimit=50",
                "syncLimit=25",
                "clientPort=" + member.port(),
                "clientPortAddress=127.0.0.1",
                "maxClientCnxns=0",
                "admin.enableServer=false",
                "4lw.commands.whitelist=*"));
        lines.addAll(List.of(settings));
        if (members.size() > 1) {
            members.forEach(each -> lines.add(each.asPeer()));
        }
        return lines;
    }

    private static List<String> versionCommand(Path java, String jars) {
        return List.of(java.toString(), "-cp", jars, "org.apache.zookeeper.version.VersionInfoMain");
    }

    private static List<String> command(Path java, String jars, Path directory) {
        List<String> command = new ArrayList<>(List.of(java.toString()));
        command.addAll(JVM_OPTIONS);
        command.addAll(List.of("-cp", jars, "org.apache.zookeeper.server.quorum.QuorumPeerMain"));
        command.add(directory.resolve("zoo.cfg").toString());
        return command;
    }

    /**
     * The addresses of several servers, separated by commas, for example {@code 127.0.0.1:40123,127.0.0.1:40124}.
     * Clients use them as the address of the whole ensemble.
     *
     * @param servers the members of one ensemble
     */
    public static String addresses(List<ZooKeeperServer> servers) {
        return servers.stream().map(ZooKeeperServer::address).collect(Collectors.joining(","));
    }

    /** Whether the server leads its ensemble. */
    public boolean isLeader() {
        return command("srvr").contains("Mode: leader");
    }

    /**
     * Sends a four-letter command and returns the answer; empty if there is none within a minute.
     *
     * @param word the command, for example {@code mntr}
     */
    public String command(String word) {
        return command(word, MAX_WAIT);
    }

    private String command(String word, Duration maxWait) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port())) {
            socket.setSoTimeout((int) maxWait.toMillis());
            socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        } catch (IOException noAnswer) {
            return "";
        }
    }

    @Override
    boolean isReady() {
        return command("srvr", READY_WAIT).contains("Mode: ");
    }

    @Override
    String askVersion() {
        return ServerProgram.version(command("srvr"));
    }
}
