package io.coordkit.internal.assembly;

import io.coordkit.id.IdGenerator;
import io.coordkit.internal.StoreUse;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.internal.NamedLogs;
import io.coordkit.txn.internal.TransportProvider;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import javax.sql.DataSource;

/**
 * Starts one {@code Coordkit} instance, and hands out its components. Described components open at startup. With a default
 * database, the others open at their first use. Thread-safe.
 */
public final class Assembly {
    private final ServiceDescription service;
    private final Threads threads = Threads.ofOpener();
    private final PartOpener opener;
    private final HostedParticipants participants;
    private final KitServer server;
    private final PartSlots parts;
    private final KitShutdown shutdown;
    private final CompletableFuture<Boolean> started = new CompletableFuture<>();
    private final AtomicBoolean isClosing = new AtomicBoolean();
    private volatile Runnable releaseReserved = () -> {};

    /** @param given components that the application has opened, and closes */
    public Assembly(ServiceDescription service, Map<PartKey<?>, AutoCloseable> given) {
        this.service = service;
        opener = new PartOpener(new PartSettings(service));
        opener.settings().refuseUnknownParts();
        participants = new HostedParticipants(opener, started);
        server = new KitServer(opener.settings(), started);
        parts = new PartSlots(opener, given, threads, started);
        shutdown =
                new KitShutdown(server, participants, parts, opener.settings().runtime(), threads);
    }

    /**
     * Opens what is declared or set. Settings, classes and the port are checked before a lease or a name is taken. So a
     * start that fails there does not disturb a running process. After any failure, nothing stays open.
     */
    public void start() {
        try {
            Map<String, InquiryEndpoint> logs = ownLogs();
            participants.open(logs, () -> parts.open(PartKey.LOCKS));
            List<PartKey<?>> described = opener.described();
            described.forEach(parts::prepare);
            server.start(participants, logs);
            // Generators get ready in parallel, so all of them begin before the first wait.
            described.stream().filter(key -> key.type() == IdGenerator.class).forEach(parts::open);
            described.forEach(this::finishStart);
            reserveConnections();
            started.complete(true);
            parts.opened().forEach(Assembly::beginWork);
        } catch (Throwable e) {
            close();
            throw e;
        }
    }

    /** After the described components, which have the first choice on a small pool. */
    private void reserveConnections() {
        DataSource pool = service.database;
        if (pool != null) {
            PartContext context = opener.settings().context();
            ServiceLoader.load(PoolReserve.class)
                    .findFirst()
                    .ifPresent(reserve -> releaseReserved = reserve.keep(pool, context));
        }
    }

    private <T extends AutoCloseable> void finishStart(PartKey<T> key) {
        key.lifecycle().finishStart(parts.open(key), service, started);
    }

    private static <T extends AutoCloseable> void beginWork(PartKey<T> key, AutoCloseable part) {
        key.lifecycle().beginWork(key.type().cast(part));
    }

    /** Returns the service's logs by their names. They also answer for participants that the service no longer declares. */
    private Map<String, InquiryEndpoint> ownLogs() {
        Map<String, InquiryEndpoint> logs = new TreeMap<>();
        Executor opening = threads.pool("coordkit-open-log", 1);
        for (PartKey<? extends TxnService> key : opener.askedCoordinators()) {
            InquiryEndpoint own = inquiry ->
                    started.thenComposeAsync(done -> parts.open(key).inquiries().ask(inquiry), opening);
            logs.merge(opener.settings().home(key.kind()), own, NamedLogs::either);
        }
        return logs;
    }

    /** Empty if the Coordkit instance has no such component. */
    public <T extends AutoCloseable> Optional<T> part(PartKey<T> key) {
        AutoCloseable part = parts.find(key);
        return Optional.ofNullable(
                part == null && service.database != null
                        ? parts.open(key)
                        : key.type().cast(part));
    }

    /** Returns the components and participants that are open now, and opens no further one. */
    public List<Object> openParts() {
        return Stream.<Object>concat(participants.all().stream(), parts.opened().values().stream())
                .toList();
    }

    public Optional<String> serviceName() {
        return opener.settings().serviceName();
    }

    public List<StoreUse> stores() {
        return opener.settings().runtime().stores.all();
    }

    /** Empty unless the application's own server takes the calls of other services. */
    public Optional<TransportProvider.Served> forOwnServer() {
        return server.forOwnServer();
    }

    public OptionalInt port() {
        return server.port();
    }

    /** Idempotent. See {@link KitShutdown}. */
    public void close() {
        if (isClosing.compareAndSet(false, true)) {
            started.cancel(false);
            shutdown.run(() -> releaseReserved.run()); // read last, because a startup may still be running
        }
    }
}
