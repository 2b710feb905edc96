package io.coordkit.samples.service;

import io.coordkit.lock.LockAdmin;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** A gRPC server with health checks, for the whole server and for each service, and with reflection. Thread-safe. */
public final class GrpcServer implements AutoCloseable {
    /** The name under which the health check reports the whole server. */
    public static final String WHOLE = HealthStatusManager.SERVICE_NAME_ALL_SERVICES;

    /** The name under which the health check reports the lock store. */
    public static final String LOCKS = "locks";

    /** The name for a liveness probe. It depends on no store, because a restart does not end an outage. */
    public static final String LIVENESS = "liveness";

    private static final int PROBE_SECONDS = 5;
    private static final long GRACE_SECONDS = 5;
    private static final long IDLE_SECONDS = 60;
    /** How often to ask a silent client whether it is still there. */
    private static final long PING_SECONDS = 30;

    private final Server server;
    private final HealthStatusManager health;
    private final ExecutorService threads;
    private final List<BindableService> services;
    private final List<HealthWatch> watches = new CopyOnWriteArrayList<>();

    private GrpcServer(
            Server server, HealthStatusManager health, ExecutorService threads, List<BindableService> services) {
        this.server = server;
        this.health = health;
        this.threads = threads;
        this.services = services;
    }

    /**
     * Starts the server and prints its address to standard output. When the server is closed, it ends the open calls of
     * each {@link StreamingService}.
     *
     * @param connection TLS and the tokens that callers need
     * @param host the address to listen on
     * @param port the port to listen on; 0 chooses a free one
     * @throws StartupException if the port is in use, or the host is not an address of this machine
     */
    public static GrpcServer start(
            String name, Connection connection, String host, int port, BindableService... services) {
        AtomicInteger number = new AtomicInteger();
        ExecutorService threads = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                task -> {
                    Thread thread = new Thread(task, name + "-call-" + number.incrementAndGet());
                    thread.setDaemon(true);
                    return thread;
                },
                new ThreadPoolExecutor.DiscardPolicy()); // after close(), gRPC may still report the end of a call
        HealthStatusManager health = new HealthStatusManager();
        health.setStatus(LIVENESS, ServingStatus.SERVING);
        NettyServerBuilder builder = NettyServerBuilder.forAddress(
                        new InetSocketAddress(host, port), connection.server())
                .executor(threads)
                .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
                .addService(health.getHealthService())
                .addService(ProtoReflectionServiceV1.newInstance())
                .addService(olderReflection());
        connection.ofServer().forEach(builder::intercept);
        for (BindableService service : services) {
            ServerServiceDefinition definition = service.bindService();
            builder.addService(definition);
            health.setStatus(definition.getServiceDescriptor().getName(), ServingStatus.SERVING);
        }
        try {
            Server server = builder.build().start();
            System.out.println("listening on " + host + ":" + server.getPort());
            return new GrpcServer(server, health, threads, List.of(services));
        } catch (IOException e) {
            threads.shutdown();
            throw new StartupException(
                    "port " + port + " of " + host
                            + " cannot be used, probably because it is busy; choose another --port or --bind",
                    e);
        }
    }

    /** Reflection under its former name, v1alpha, which many tools still use. */
    @SuppressWarnings("deprecation")
    private static BindableService olderReflection() {
        return ProtoReflectionService.newInstance();
    }

    /** Reports the server and all its services as NOT_SERVING while this database does not answer. */
    public GrpcServer needs(DataSource database) {
        List<String> names = Stream.concat(
                        Stream.of(WHOLE),
                        server.getServices().stream()
                                .map(service -> service.getServiceDescriptor().getName()))
                .toList();
        watches.add(HealthWatch.start(
                "database", () -> probe(database), status -> names.forEach(name -> health.setStatus(name, status))));
        return this;
    }

    /**
     * Reports the lock store under the name {@link #LOCKS}. The server stays healthy without the store, because its
     * clients must still send it the confirms and cancels, which need no locks.
     */
    public GrpcServer uses(LockAdmin locks) {
        watches.add(HealthWatch.start(
                "lock store", () -> locks.inspect("health"), status -> health.setStatus(LOCKS, status)));
        return this;
    }

    private static void probe(DataSource database) throws SQLException {
        try (var connection = database.getConnection()) {
            if (!connection.isValid(PROBE_SECONDS)) {
                throw new SQLException("its connection is broken");
            }
        }
    }

    /** The port on which the server listens. */
    public int port() {
        return server.getPort();
    }

    /** Waits until the server is closed. */
    public void await() throws InterruptedException {
        server.awaitTermination();
    }

    /** Accepts no more calls, and gives running calls a few seconds to end. */
    @Override
    public void close() {
        watches.forEach(HealthWatch::close);
        health.enterTerminalState();
        server.shutdown();
        services.forEach(service -> {
            if (service instanceof StreamingService streaming) {
                streaming.endCalls();
            }
        });
        try {
            if (!server.awaitTermination(GRACE_SECONDS, TimeUnit.SECONDS)) {
                server.shutdownNow();
            }
        } catch (InterruptedException e) {
            server.shutdownNow();
            Thread.currentThread().interrupt();
        }
        threads.shutdown();
    }
}
