package io.coordkit.txn.http;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.coordkit.ConfigurationException;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.server.TransferThreads;
import io.coordkit.txn.internal.TransportProvider;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link TxnHandler} on the JDK's own HTTP server, for applications that have no other one. It answers at every
 * path, and keeps the JVM alive until it is closed. A client has 30 s to send its request.
 *
 * <p>This class sets the system properties {@code nodelay}, {@code maxRspTime} and {@code maxIdleConnections} below
 * {@code sun.net.httpserver}, unless they are set already. They apply to all such servers of the JVM, and the JDK reads
 * them only once. If the application starts another such server earlier, set them on the command line.
 * Their values and reasons are below.
 *
 * <p>Thread-safe.
 *
 * <h2>Serving participants that you have opened yourself</h2>
 *
 * <p>Pass the participants by name, and {@code tcc.inquiries()} by log name, to {@code TxnHandler.of}. Run the handler
 * with {@code start} or {@code startTls}, in a {@code TxnServlet} that allows asynchronous requests, or through
 * {@code adapter} on your own JDK server. At shutdown, close the participants first, so that the server can still send
 * their last answers.
 *
 * <p>The starter serves participants only through Spring MVC, so a WebFlux application with
 * {@code coordkit.http.secret} does not start. Define a bean of this class on a separate port instead, with
 * {@code Participants.endpoint(name)}. Never call a transaction's {@code run} on an event loop, because it blocks.
 *
 * <p>The JDK's server reads three system properties once for the whole JVM. If your application has already started
 * such a server, or uses {@code adapter}, set them on the command line:
 *
 * <ul>
 *   <li>{@code -Dsun.net.httpserver.nodelay=true}, or responses with a body take some 40 ms longer
 *   <li>{@code -Dsun.net.httpserver.maxRspTime=660}, or memory leaks when a client disconnects early
 *   <li>{@code -Dsun.net.httpserver.maxIdleConnections=10000}, or some calls fail once 200 connections are idle
 * </ul>
 */
public final class TxnServer implements AutoCloseable {
    private static final Duration TRANSFER_LIMIT = Duration.ofSeconds(30);
    private static final int BACKLOG = 1024;
    private static final int MAX_DRAIN_SECONDS = 60;

    private final HttpServer server;
    private final JdkAdapter adapter;
    private final Threads threads = Threads.ofOpener();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();
    private final AtomicBoolean listens = new AtomicBoolean(true);

    private TxnServer(HttpServer server, JdkAdapter adapter) {
        this.server = server;
        this.adapter = adapter;
    }

    /**
     * Starts a server without encryption.
     *
     * @param address where to listen. With the port 0, the operating system chooses a free port
     * @throws IOException if the address is in use
     */
    public static TxnServer start(InetSocketAddress address, TxnHandler handler) throws IOException {
        return start(address, handler, TRANSFER_LIMIT);
    }

    static TxnServer start(InetSocketAddress address, TxnHandler handler, Duration transferLimit) throws IOException {
        TransferThreads.configureTheJdk();
        return run(HttpServer.create(address, BACKLOG), handler, transferLimit);
    }

    /**
     * Starts a server with TLS. If the files are renewed, new connections use them without a restart.
     *
     * @param certificate a PEM file with the server's certificate, followed by those of intermediate authorities
     * @param key a PEM file with its private key, in PKCS#8 without a password
     * @param clientCa a PEM file with the certificate authorities for clients. Each client must then send a certificate
     *     from one of them. Null if clients need no certificate
     * @throws IOException if the address is in use
     * @throws ConfigurationException if a file cannot be used, or the key belongs to another certificate
     */
    public static TxnServer startTls(
            InetSocketAddress address, TxnHandler handler, Path certificate, Path key, @Nullable Path clientCa)
            throws IOException {
        SSLContext tls = PemTls.context(clientCa, certificate, key, "the server");
        TransferThreads.configureTheJdk();
        HttpsServer server = HttpsServer.create(address, BACKLOG);
        server.setHttpsConfigurator(new HttpsConfigurator(tls) {
            @Override
            public void configure(HttpsParameters connection) {
                SSLParameters parameters = tls.getDefaultSSLParameters();
                parameters.setNeedClientAuth(clientCa != null);
                connection.setSSLParameters(parameters);
            }
        });
        return run(server, handler, TRANSFER_LIMIT);
    }

    /**
     * Adapts the handler for {@link HttpServer#createContext(String, HttpHandler)}, if the application already runs an
     * {@code HttpServer}. Give that server an executor. Also set the three system properties that the description of
     * this class names.
     */
    public static HttpHandler adapter(TxnHandler handler) {
        return new JdkAdapter(handler, new TransferThreads(TRANSFER_LIMIT));
    }

    private static TxnServer run(HttpServer server, TxnHandler handler, Duration transferLimit) {
        Executor threads = new TransferThreads(transferLimit);
        server.setExecutor(threads);
        JdkAdapter adapter = new JdkAdapter(handler, threads);
        server.createContext("/", adapter);
        server.start();
        return new TxnServer(server, adapter);
    }

    /** The port on which the server listens. */
    public int port() {
        return server.getAddress().getPort();
    }

    /** See {@link TransportProvider.Drain}. */
    void drain(boolean keepsListening) {
        adapter.drain();
        if (!keepsListening && listens.getAndSet(false)) {
            // The JDK stops listening only inside a stop, which blocks until the next one.
            Thread stopping = threads.create("coordkit-http-drain", () -> {
                server.stop(MAX_DRAIN_SECONDS);
                stopped.join();
            });
            stopping.setDaemon(false);
            stopping.start();
        }
    }

    /**
     * Stops listening, waits up to 1 s for the answers of running calls, and closes all connections. Slower calls
     * continue to their end, but their answers are lost, so their callers retry them. To give such calls 5 s, close
     * their participants first. Idempotent.
     */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            try {
                drain(false);
                adapter.awaitAnswers(TransportProvider.Server.LAST_ANSWERS);
                server.stop(0);
            } finally {
                stopped.complete(true);
            }
        }
    }
}
