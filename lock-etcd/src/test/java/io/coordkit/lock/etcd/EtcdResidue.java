package io.coordkit.lock.etcd;

import io.coordkit.testkit.lock.BaseLine;
import io.coordkit.testkit.lock.Sockets;
import io.coordkit.testkit.server.EtcdServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;

/** The data, connections and threads that locks leave behind, and the number of commands that etcd has served. */
final class EtcdResidue {
    private static final int ANSWER_MILLIS = 10_000;
    private static final String MESSAGES = "grpc_server_msg_received_total{";

    private EtcdResidue() {}

    /** The base line for a test class that uses these servers. Includes the inspector's connections. */
    static BaseLine baseLine(Supplier<List<EtcdServer>> servers, Supplier<EtcdInspector> inspector) {
        // Count connections last, because the inspector connects on its first call.
        return BaseLine.ofThreads()
                .besidesThreads("FailsafeDelayScheduler") // from jetcd's library for retries
                // A test may end with a hold that is left to expire. Its grant waits for the next client.
                .andStore(
                        "keys",
                        () -> inspector.get().keys("ck/").stream()
                                .filter(key -> !key.startsWith("ck/g/"))
                                .toList())
                .andStore(
                        "leases",
                        () -> inspector.get().leases().stream()
                                .map(Long::toHexString)
                                .toList())
                .andConnections(() -> servers.get().stream()
                        .flatMap(server -> Sockets.connectedTo(server.port()).stream())
                        .toList());
    }

    /** The number of messages that the server has received, including those in streams. */
    static long commands(EtcdServer server) {
        return metrics(server)
                .lines()
                .filter(line -> line.startsWith(MESSAGES))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    private static String metrics(EtcdServer server) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            socket.setSoTimeout(ANSWER_MILLIS);
            socket.getOutputStream().write("GET /metrics HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
