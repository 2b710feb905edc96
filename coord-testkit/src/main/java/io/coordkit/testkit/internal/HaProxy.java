package io.coordkit.testkit.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assumptions.abort;

import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.FreePort;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A real HAProxy in front of the instances of one service, all on 127.0.0.1. It balances round robin, and sends a
 * connection that one instance refuses to the next one. It has no health checks, so it never learns that an instance
 * has gone, unless the test calls {@link #drain}. Thread-safe.
 */
public final class HaProxy implements AutoCloseable {
    private static final String SETTINGS = """
            global
                nbthread 1
                maxconn 400
                stats socket 127.0.0.1:%d level admin
            defaults
                mode %s
                timeout connect 30s
                timeout client 10m
                timeout server 10m
                retries 3
                option redispatch 1
            listen service
                bind 127.0.0.1:%d %s
                balance roundrobin
            %s
            """;

    /** What the proxy balances. */
    public enum Mode {
        /** Connections, as a Service of Kubernetes does. */
        TCP("tcp", ""),
        /** Requests of HTTP/1.1. */
        HTTP("http", ""),
        /** Requests of HTTP/2 without TLS, such as the calls of gRPC. */
        HTTP2("http", "proto h2");

        private final String mode;
        private final String protocol;

        Mode(String mode, String protocol) {
            this.mode = mode;
            this.protocol = protocol;
        }
    }

    private final Process process;
    private final int port;
    private final int adminPort;

    private HaProxy(Process process, int port, int adminPort) {
        this.process = process;
        this.port = port;
        this.adminPort = adminPort;
    }

    /**
     * Returns when the proxy listens. Skips the test if the program is missing.
     *
     * @param folder gets the configuration and the log
     * @param instances the ports of the instances, which need not run yet
     */
    public static HaProxy start(Path folder, Mode mode, List<Integer> instances) throws IOException {
        int port = FreePort.find();
        int adminPort = FreePort.find();
        String servers = instances.stream()
                .map(each -> "    server on-" + each + " 127.0.0.1:" + each + " " + mode.protocol)
                .collect(Collectors.joining("\n"));
        Path settings = Files.writeString(
                folder.resolve("haproxy-" + port + ".cfg"),
                SETTINGS.formatted(adminPort, mode.mode, port, mode.protocol, servers));
        Path log = folder.resolve("haproxy-" + port + ".log");
        Process process = new ProcessBuilder(program().toString(), "-db", "-f", settings.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        HaProxy proxy = new HaProxy(process, port, adminPort);
        Patiently.await("HAProxy listens", Duration.ofMinutes(1), () -> !process.isAlive() || proxy.answers());
        if (!process.isAlive()) {
            throw new IllegalStateException("HAProxy has not started: " + Files.readString(log));
        }
        return proxy;
    }

    private static Path program() {
        return Stream.of((System.getenv("PATH") + File.pathSeparator + "/usr/sbin").split(File.pathSeparator))
                .map(folder -> Path.of(folder, "haproxy"))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseGet(() -> abort("haproxy is missing; scripts/install-test-servers installs it"));
    }

    private boolean answers() {
        try {
            return !command("show info").isEmpty();
        } catch (UncheckedIOException notYet) {
            return false;
        }
    }

    /** The port that callers use. */
    public int port() {
        return port;
    }

    /** Sends the instance nothing new, as after a failed readiness probe. Its open connections stay. */
    public void drain(int instance) {
        setState(instance, "drain");
    }

    /** Undoes {@link #drain}. */
    public void ready(int instance) {
        setState(instance, "ready");
    }

    private void setState(int instance, String state) {
        String complaint = command("set server service/on-" + instance + " state " + state);
        if (!complaint.isEmpty()) {
            throw new IllegalArgumentException("HAProxy says about port " + instance + ": " + complaint);
        }
    }

    private String command(String line) {
        try (Socket admin = new Socket(InetAddress.getLoopbackAddress(), adminPort)) {
            admin.getOutputStream().write((line + "\n").getBytes(US_ASCII));
            return new String(admin.getInputStream().readAllBytes(), US_ASCII).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        process.destroy();
        process.onExit().join();
    }
}
