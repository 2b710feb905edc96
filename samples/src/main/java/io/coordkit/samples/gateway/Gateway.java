package io.coordkit.samples.gateway;

import io.coordkit.samples.service.StartupException;
import io.javalin.Javalin;
import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import io.javalin.http.staticfiles.Location;
import io.javalin.http.staticfiles.StaticFileConfig;
import io.javalin.util.JavalinBindException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.eclipse.jetty.util.thread.QueuedThreadPool;

/**
 * An HTTP server that passes JSON to the services and serves the page. {@code /openapi.yaml} describes its paths.
 * Thread-safe.
 */
public final class Gateway implements AutoCloseable {
    /** For the files of the page and for refusals, while all routes are busy. */
    private static final int SPARE_THREADS = 32;

    private static final int MIN_THREADS = 4;
    private static final String PAGE = "/io/coordkit/samples/gateway/page";
    /** The page loads nothing from other hosts, and no other page can show it in a frame. */
    private static final String POLICY = "default-src 'self'; frame-ancestors 'none'; base-uri 'none'";

    private final Javalin server;
    private final OrderStream stream;

    private Gateway(Javalin server, OrderStream stream) {
        this.server = server;
        this.stream = stream;
    }

    /**
     * Starts the server.
     *
     * @param services stay open when the server is closed
     * @param faults what the page can break, if the services were started for this
     * @throws StartupException if the port is in use
     */
    public static Gateway start(GatewayOptions options, Services services, Optional<Faults> faults) {
        Json json = new Json(options.maxBody());
        OrderStream stream = new OrderStream(services);
        try {
            Javalin server = Javalin.create(config -> {
                config.staticFiles.add(Gateway::page);
                config.routes.before(Gateway::headers);
                config.routes.before("/api/*", new Cors(Set.copyOf(options.origins()))::answer);
                Routes routes = new Routes(config.routes);
                new OrderRoutes(services, json).add(routes);
                new StockRoutes(services, json).add(routes);
                stream.add(routes);
                new HealthRoute(services).add(routes);
                new BackendsRoute(services).add(routes);
                faults.ifPresent(own -> new FaultRoutes(own, json).add(routes));
                Errors.handle(config.routes);
                settings(config, routes.threads() + SPARE_THREADS);
            });
            return new Gateway(server.start(options.host(), options.port()), stream);
        } catch (JavalinBindException e) {
            stream.close();
            throw new StartupException(
                    "port " + options.port() + " of " + options.host()
                            + " cannot be used, probably because it is busy; choose another port",
                    e);
        }
    }

    private static void settings(JavalinConfig config, int maxThreads) {
        QueuedThreadPool threads = new QueuedThreadPool(maxThreads, MIN_THREADS);
        threads.setName("gateway");
        threads.setDaemon(true);
        config.jetty.threadPool = threads;
        config.http.prefer405over404 = true;
        config.startup.showJavalinBanner = false;
        config.startup.showOldJavalinVersionWarning = false;
        config.startup.startupWatcherEnabled = false;
    }

    private static void page(StaticFileConfig files) {
        files.hostedPath = "/";
        files.directory = PAGE;
        files.location = Location.CLASSPATH;
        files.mimeTypes.add("application/yaml", "yaml");
    }

    private static void headers(Context http) {
        RequestId.choose(http);
        http.header("Content-Security-Policy", POLICY);
        http.header("X-Content-Type-Options", "nosniff");
        http.header("Referrer-Policy", "no-referrer");
        http.header("Cache-Control", "no-cache");
    }

    /** The port that the server listens on. */
    public int port() {
        return server.port();
    }

    /** The method and path of every route, for example {@code GET /api/stock}. */
    List<String> routes() {
        return server.unsafe.internalRouter.allHttpHandlers().stream()
                .filter(route -> route.endpoint.method.isHttpMethod())
                .map(route -> route.endpoint.method.name() + " " + route.endpoint.path)
                .toList();
    }

    /** Waits until the server is closed. */
    public void await() throws InterruptedException {
        server.jettyServer().server().join();
    }

    /** Ends all streams of events, and then the server. */
    @Override
    public void close() {
        stream.close();
        server.stop();
    }
}
