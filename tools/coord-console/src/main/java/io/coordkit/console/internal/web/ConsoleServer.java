package io.coordkit.console.internal.web;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.coordkit.Coordkit;
import io.coordkit.console.internal.ApplicationIdentity;
import io.coordkit.console.internal.LiveSections;
import io.coordkit.console.internal.section.LiveParts;
import io.coordkit.console.internal.section.Section;
import io.coordkit.internal.SharedSecrets;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.server.TransferThreads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Serves the console for any sections on the JDK's HTTP server, at 127.0.0.1. It does not keep the JVM alive.
 *
 * <p>The token is in the fragment of the address, which browsers never send. The page moves it to the storage of its
 * tab, and sends it as a header. A cookie would also reach the servers on all other ports of the machine. The header
 * is not {@code Authorization}, because a proxy may need that one for its own login.
 *
 * <p>Thread-safe.
 */
public final class ConsoleServer implements AutoCloseable {
    /** Other names could belong to a page that has pointed its DNS record here. A tunnel may change the port. */
    private static final Pattern LOCAL_HOST = Pattern.compile("(?i)(127\\.0\\.0\\.1|localhost|\\[::1])(:\\d{1,5})?");

    private static final Duration REQUEST_LIMIT = Duration.ofMinutes(1);
    private static final int TOKEN_BYTES = 24;

    private final HttpServer server;
    private final Supplier<ConsoleHandler> handler;
    private final @Nullable String operator;
    private final String token;
    private final SharedSecrets access;
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile boolean showsData;

    private ConsoleServer(HttpServer server, Supplier<ConsoleHandler> handler, @Nullable String operator) {
        this.server = server;
        this.handler = handler;
        this.operator = operator;
        byte[] random = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(random);
        this.token = HexFormat.of().formatHex(random);
        this.access = SharedSecrets.of(token);
    }

    /**
     * Starts a server.
     *
     * @param port with 0, the operating system chooses a free port
     * @param operator the name under which actions are logged; null if the page must ask for it
     * @throws IOException if the port is in use
     */
    public static ConsoleServer start(
            ApplicationIdentity identity,
            List<? extends Section> sections,
            int port,
            boolean isReadOnly,
            @Nullable String operator)
            throws IOException {
        Threads threads = Threads.ofOpener();
        ConsoleHandler handler = new ConsoleHandler(identity, sections, isReadOnly, threads);
        return start(() -> handler, threads, port, operator);
    }

    /** Serves the components of a Coordkit instance, also those that it opens later. */
    public static ConsoleServer start(ApplicationIdentity identity, Coordkit kit, int port, boolean isReadOnly)
            throws IOException {
        record Shown(int parts, ConsoleHandler handler) {}
        Threads threads = Threads.ofOpener();
        Supplier<Shown> current = () -> new Shown(
                kit.openParts().size(),
                new ConsoleHandler(identity, LiveSections.of(LiveParts.of(kit)), isReadOnly, threads));
        AtomicReference<Shown> shown = new AtomicReference<>(current.get());
        Supplier<ConsoleHandler> handler =
                () -> shown.updateAndGet(last -> last.parts() == kit.openParts().size() ? last : current.get())
                        .handler();
        return start(handler, threads, port, null);
    }

    private static ConsoleServer start(
            Supplier<ConsoleHandler> handler, Threads threads, int port, @Nullable String operator) throws IOException {
        TransferThreads.configureTheJdk();
        InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
        HttpServer server = HttpServer.create(new InetSocketAddress(loopback, port), 0);
        ConsoleServer console = new ConsoleServer(server, handler, operator);
        server.setExecutor(new TransferThreads(REQUEST_LIMIT));
        server.createContext("/", console::serve);
        return threads.call("coordkit-console-start", () -> {
            server.start(); // the server's own thread becomes a daemon, like this one
            return console;
        });
    }

    /** Lets the page of an item show its requests, inputs, results and messages. */
    public void showData() {
        showsData = true;
    }

    /** The address to open in a browser. It contains the token. */
    public URI uri() {
        String host = server.getAddress().getAddress().getHostAddress();
        return URI.create("http://" + host + ":" + port() + "/#token=" + token);
    }

    /** The port on which the server listens. */
    public int port() {
        return server.getAddress().getPort();
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            ConsoleResponse answer = answer(exchange);
            answer.headers().forEach(exchange.getResponseHeaders()::set);
            if (exchange.getRequestMethod().equals("HEAD")) {
                exchange.sendResponseHeaders(answer.status(), -1);
                return;
            }
            byte[] body = answer.body();
            exchange.sendResponseHeaders(answer.status(), body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
            exchange.getResponseBody().flush(); // closing first waits for the rest of the request
        }
    }

    private ConsoleResponse answer(HttpExchange exchange) {
        URI uri = exchange.getRequestURI();
        String host = Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst("Host"), "");
        ConsoleRequest request = new ConsoleRequest(
                exchange.getRequestMethod(),
                uri.getRawPath().replaceFirst("^/", ""),
                Objects.requireNonNullElse(uri.getRawQuery(), ""),
                exchange.getRequestHeaders()::getFirst,
                exchange.getRequestBody(),
                // Pages of other origins can neither add this header nor send the token.
                Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst("X-Forwarded-Host"), host),
                operator,
                showsData,
                Map.of());
        if (!LOCAL_HOST.matcher(host).matches()) {
            return ConsoleResponse.error(
                    403,
                    "The header Host must be 127.0.0.1 or localhost. A proxy must send its own name in the header"
                            + " X-Forwarded-Host, and not in Host");
        }
        if (request.path().startsWith(ConsoleHandler.API) && !hasToken(request)) {
            return ConsoleResponse.error(
                    403, "The token is missing or outdated. Open the whole address that the console gave at its start");
        }
        return handler.get().handle(request);
    }

    /** Scripts may send the token as a bearer token. */
    private boolean hasToken(ConsoleRequest request) {
        return access.admits("Bearer " + request.header("X-Coordkit-Token"))
                || access.admits(request.header("Authorization"));
    }

    /** Closes all connections. Actions that have begun are finished. Idempotent. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            server.stop(0);
        }
    }
}
