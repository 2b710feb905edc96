package io.coordkit.testkit.server;

import io.coordkit.testkit.Conformance;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * What all test servers have in common. A server runs as a process, in a container, or as an external server that the
 * tests did not start.
 */
abstract class HostedServer implements TestServer {
    private static final Set<String> TOLD = ConcurrentHashMap.newKeySet();

    private final ServerHost host;
    private final int port;
    private final ServerProgram program;
    private final Thread atExit = new Thread(this::close, "coordkit-server-exit");
    private volatile String version;
    private String product;
    private boolean closed;

    /**
     * Opens one server for each element, in the order of the elements. If one server cannot be opened, closes those
     * that were opened before.
     *
     * @param open opens the server for an element
     */
    static <T, S extends TestServer> List<S> forEach(List<T> each, Function<T, S> open) {
        List<S> opened = new ArrayList<>();
        try {
            each.forEach(one -> opened.add(open.apply(one)));
            return opened;
        } catch (RuntimeException e) {
            opened.forEach(TestServer::close);
            throw e;
        }
    }

    /** Waits until all these servers accept requests, and returns them. If one wait fails, closes all of them. */
    static <S extends HostedServer> List<S> awaitAll(List<S> servers) {
        try {
            servers.forEach(HostedServer::awaitReady);
            return servers;
        } catch (RuntimeException e) {
            servers.forEach(HostedServer::close);
            throw e;
        }
    }

    /** Takes over a server that was already started. Call {@link #awaitReady} before the server is used. */
    HostedServer(ServerHost host, int port) {
        this.host = host;
        this.port = port;
        this.program = host.program();
        this.version = program.version();
        this.product = program.name();
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    /** Asks the server for its version. This method is called when the server is ready. */
    abstract String askVersion();

    /** Asks the server which product it is, if several products speak its protocol. Called with {@link #askVersion}. */
    String askProduct() {
        return program.name();
    }

    /** Whether the server accepts requests. This method is called repeatedly after a start. */
    abstract boolean isReady();

    /** Waits until the server accepts requests. If the wait fails, closes the server. */
    final synchronized void awaitReady() {
        try {
            host.await(this::isReady, "port " + port);
            if (version.isEmpty()) {
                version = askVersion();
                product = askProduct();
            }
            tell();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private void tell() {
        String line = product + " " + version + " from " + origin();
        if (TOLD.add(line)) {
            System.out.println("Server: " + line);
            Conformance.note("server", product, version, origin());
        }
    }

    @Override
    public final String address() {
        return "127.0.0.1:" + port;
    }

    @Override
    public final int port() {
        return port;
    }

    @Override
    public final String version() {
        return version;
    }

    @Override
    public final String origin() {
        return program.origin();
    }

    @Override
    public final synchronized void kill9() {
        host.kill();
    }

    @Override
    public final synchronized void stop() {
        host.stop();
    }

    @Override
    public final synchronized void restart() {
        if (closed) {
            throw new IllegalStateException(this + " is closed");
        }
        host.begin();
        awaitReady();
    }

    @Override
    public final synchronized void restartEmpty() {
        host.kill();
        host.erase();
        restart();
    }

    @Override
    public final synchronized void pause() {
        host.pause();
    }

    @Override
    public final synchronized void resume() {
        host.resume();
    }

    @Override
    public final synchronized void disconnect() {
        host.disconnect();
    }

    @Override
    public final synchronized void reconnect() {
        host.reconnect();
    }

    @Override
    public final synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        if (Thread.currentThread() != atExit) {
            Runtime.getRuntime().removeShutdownHook(atExit);
        }
        host.delete();
    }

    /** The kind of server and its address, for example {@code etcd at 127.0.0.1:12345}. */
    @Override
    public final String toString() {
        return program.name() + " at " + address();
    }
}
