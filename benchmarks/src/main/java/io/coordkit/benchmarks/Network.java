package io.coordkit.benchmarks;

import io.coordkit.testkit.server.SqlServer;
import io.coordkit.testkit.server.TcpProxy;
import io.coordkit.testkit.server.TestServer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * The way from the programs to their servers: directly on loopback, or through a proxy that holds each reply for 1 ms.
 * Not thread-safe.
 */
final class Network implements AutoCloseable {
    static final Duration DELAY = Duration.ofMillis(1);

    private final boolean hasDelay;
    private final Map<Integer, TcpProxy> proxies = new HashMap<>();

    private Network(boolean hasDelay) {
        this.hasDelay = hasDelay;
    }

    static Network direct() {
        return new Network(false);
    }

    static Network delayed() {
        return new Network(true);
    }

    /** The host and port at which the programs reach a server. */
    String address(TestServer server) {
        return hasDelay ? proxies.computeIfAbsent(server.port(), Network::proxy).address() : server.address();
    }

    private static TcpProxy proxy(int port) {
        TcpProxy proxy = TcpProxy.to(port);
        proxy.delayReplies(DELAY);
        return proxy;
    }

    /** Creates a database, and returns the URL by which the programs reach it. */
    String createDatabase(SqlServer server, String name) {
        return server.createDatabase(name).replace(server.address(), address(server));
    }

    @Override
    public void close() {
        proxies.values().forEach(TcpProxy::close);
    }
}
