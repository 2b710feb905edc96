package io.coordkit.testkit.internal;

import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.FreePort;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * A real Kafka broker in KRaft mode, as a child process on loopback. The class path must have {@code kafka_2.13}. Not
 * thread-safe.
 */
public final class KafkaBroker implements AutoCloseable {
    /** The password of the account {@code shop}, which has no rights at first. */
    public static final String PASSWORD = "only-for-tests";

    private static final String WITHOUT_CONTROLLER = """
            process.roles=broker
            node.id=%d
            listeners=PLAINTEXT://%s,SASL_PLAINTEXT://%s
            """;

    private static final String SETTINGS = """
            process.roles=broker,controller
            node.id=1
            listeners=PLAINTEXT://%1$s,SASL_PLAINTEXT://%2$s,CONTROLLER://%3$s
            controller.quorum.voters=1@%3$s
            controller.listener.names=CONTROLLER
            listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT
            log.dirs=%4$s
            sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256
            listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config=\
            org.apache.kafka.common.security.scram.ScramLoginModule required;
            listener.name.sasl_plaintext.plain.sasl.jaas.config=\
            org.apache.kafka.common.security.plain.PlainLoginModule required user_shop="%5$s";
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            super.users=User:ANONYMOUS
            num.partitions=4
            offsets.topic.num.partitions=1
            offsets.topic.replication.factor=1
            group.initial.rebalance.delay.ms=0
            log.cleaner.dedupe.buffer.size=2097152
            """;

    private final String address = freeAddress();
    private final String addressWithLogin = freeAddress();
    private final Path folder;
    private final String controller;
    private final String settings;
    private ChildJvm process;

    private KafkaBroker(Path folder, int number, String controller, String settings) throws IOException {
        this.controller = controller;
        this.settings = settings;
        this.folder = folder;
        Files.writeString(
                folder.resolve("server.properties"),
                SETTINGS.formatted(address, addressWithLogin, controller, folder.resolve("data"), PASSWORD)
                        + (number == 1 ? "" : WITHOUT_CONTROLLER.formatted(number, address, addressWithLogin))
                        + settings);
        process = launch();
    }

    /**
     * Starts a broker, and waits until it listens.
     *
     * @param folder for its data and its log. The caller deletes it
     * @param settings further lines of {@code server.properties}
     */
    public static KafkaBroker start(Path folder, String... settings) throws IOException {
        if ("none".equals(System.getProperty("coordkit.servers"))) {
            throw MissingServer.because("The test needs a server, but coordkit.servers is none");
        }
        return new KafkaBroker(folder, 1, freeAddress(), String.join("\n", settings));
    }

    /** Starts a further broker of this cluster, with a number from 2. Only the first one is a controller. */
    public KafkaBroker startAnother(int number) throws IOException {
        return new KafkaBroker(Files.createDirectory(folder.resolve("broker-" + number)), number, controller, settings);
    }

    private static String freeAddress() {
        return "127.0.0.1:" + FreePort.find();
    }

    private ChildJvm launch() {
        Path log = folder.resolve("broker.log");
        ChildJvm child = ChildJvm.startOn(
                System.getProperty("java.class.path"),
                KafkaBroker.class,
                log,
                folder.resolve("server.properties").toString());
        try {
            Patiently.await("the start of Kafka", Duration.ofMinutes(3), () -> !child.isAlive() || isListening());
            if (!child.isAlive()) {
                throw new IllegalStateException("Kafka did not start: " + Files.readString(log));
            }
            return child;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean isListening() {
        URI uri = URI.create("kafka://" + address);
        try (Socket probe = new Socket(uri.getHost(), uri.getPort())) {
            return probe.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }

    /** The host and port at which clients have all rights. */
    public String address() {
        return address;
    }

    /** The host and port for SASL, with PLAIN or SCRAM-SHA-256. */
    public String addressWithLogin() {
        return addressWithLogin;
    }

    /** The running process, to pause or kill it. */
    public ChildJvm process() {
        return process;
    }

    /** Kills the broker, and starts it on the same data. */
    public void restart() {
        process.kill9();
        process = launch();
    }

    @Override
    public void close() {
        process.close();
    }

    /** Runs the broker with this file of settings, until its parent ends. */
    public static void main(String[] arguments) throws ReflectiveOperationException {
        var _ = ProcessHandle.current()
                .parent()
                .orElseThrow()
                .onExit()
                .thenRun(() -> Runtime.getRuntime().halt(0));
        String[] format = {"format", "--ignore-formatted", "-t", "Q29vcmRraXQtdGVzdHMhIQ", "-c", arguments[0]};
        Class.forName("kafka.tools.StorageTool")
                .getMethod("execute", String[].class, PrintStream.class)
                .invoke(null, format, System.out);
        Class.forName("kafka.Kafka").getMethod("main", String[].class).invoke(null, (Object) arguments);
    }
}
