package io.coordkit.internal.assembly;

import io.coordkit.Coordkit;
import io.coordkit.id.IdGenerator;
import io.coordkit.internal.CloseDeadline;
import io.coordkit.internal.StoreUse;
import io.coordkit.internal.WorkGate;
import io.coordkit.internal.concurrent.LazyStoreConnection;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.internal.NamedLogs;
import io.coordkit.txn.internal.TransportProvider;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of one kit. Described parts open at the start. With a default database, the others open at their first use.
 * Recovered work may ask for a part during the start, so any thread may open any part. Thread-safe.
 */
public final class Assembly {
    private static final Logger log = LoggerFactory.getLogger(Coordkit.class);
    private static final Duration SLOW_OPENING = Duration.ofSeconds(5);

    private final ServiceDescription service;
    private final Threads threads = Threads.ofOpener();
    private final CloseDeadline deadline = new CloseDeadline(threads);
    private final PartOpener opener;
    private final HostedParticipants participants;
    private final KitServer server;
    private final Map<PartKey<?>, PartOpener.Prepared> prepared = new ConcurrentHashMap<>();

    /** The parts that the kit opens and closes. */
    private final Map<PartKey<?>, LazyStoreConnection<AutoCloseable>> slots = new ConcurrentHashMap<>();

    /** The open parts, including those of the application. Reading them takes no lock. */
    private final Map<PartKey<?>, AutoCloseable> opened;

    /** The parts whose close has begun. */
    private final Set<PartKey<?>> closing = ConcurrentHashMap.newKeySet();

    private final CompletableFuture<Boolean> started = new CompletableFuture<>();
    private final AtomicBoolean isClosing = new AtomicBoolean();
    private volatile boolean opensNothing;
    private volatile Runnable releaseSpares = () -> {};

    /** @param given parts that the application has opened, and closes */
    public Assembly(ServiceDescription service, Map<PartKey<?>, AutoCloseable> given) {
        this.service = service;
        opened = new ConcurrentHashMap<>(given);
        opener = new PartOpener(new PartSettings(service));
        opener.settings().refuseUnknownParts();
        participants = new HostedParticipants(opener, started);
        server = new KitServer(opener.settings(), started);
    }

    /**
     * Opens what is declared or set. Settings, classes and the port are checked before a lease or a name is taken. So a
     * start that fails there does not disturb a running process. After any failure, nothing stays open.
     */
    public void start() {
        try {
            Map<String, InquiryEndpoint> logs = ownLogs();
            participants.open(logs, () -> open(PartKey.LOCKS));
            List<PartKey<?>> described = opener.described();
            described.stream()
                    .filter(key -> !opened.containsKey(key))
                    .forEach(key -> prepared.put(key, opener.prepare(key)));
            server.start(participants, logs);
            // Generators get ready in parallel, so all of them begin before the first wait.
            described.stream().filter(key -> key.type() == IdGenerator.class).forEach(this::open);
            described.forEach(this::finishStart);
            keepSpares();
            started.complete(true);
            opened.forEach(Assembly::beginWork);
        } catch (Throwable e) {
            close();
            throw e;
        }
    }

    /** After the described parts, which have the first choice on a small pool. */
    private void keepSpares() {
        DataSource pool = service.database;
        if (pool != null) {
            PartContext context = opener.settings().context();
            ServiceLoader.load(PoolReserve.class)
                    .findFirst()
                    .ifPresent(reserve -> releaseSpares = reserve.keep(pool, context));
        }
    }

    private <T extends AutoCloseable> void finishStart(PartKey<T> key) {
        key.lifecycle().finishStart(open(key), service, started);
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
                    started.thenComposeAsync(done -> open(key).inquiries().ask(inquiry), opening);
            logs.merge(opener.settings().home(key.kind()), own, NamedLogs::either);
        }
        return logs;
    }

    /** Empty if the kit has no such part. */
    public <T extends AutoCloseable> Optional<T> part(PartKey<T> key) {
        AutoCloseable part = opened.get(key);
        return Optional.ofNullable(
                part == null && service.database != null
                        ? open(key)
                        : key.type().cast(part));
    }

    private <T extends AutoCloseable> T open(PartKey<T> key) {
        return key.type()
                .cast(slots.computeIfAbsent(
                                key, absent -> new LazyStoreConnection<>(() -> openNow(key), PartOpener::close))
                        .get());
    }

    private AutoCloseable openNow(PartKey<?> key) {
        if (opensNothing) {
            throw new IllegalStateException("This Coordkit is closed");
        }
        PartOpener.Prepared ready = prepared.remove(key);
        Supplier<AutoCloseable> opening = ready == null ? () -> opener.open(key) : ready::start;
        long start = System.nanoTime();
        try {
            // The first user of a part may be in a transaction, or belong to one tenant.
            AutoCloseable part = service.database == null ? opening.get() : threads.call("coordkit-open", opening);
            opened.put(key, part);
            return part;
        } finally {
            warnIfSlow(key, Duration.ofNanos(System.nanoTime() - start));
        }
    }

    private void warnIfSlow(PartKey<?> key, Duration taken) {
        if (started.isDone() && taken.compareTo(SLOW_OPENING) > 0) {
            log.warn(
                    "The first use of {} has waited {} s for that part to open. If the waiting threads hold all"
                            + " connections, the pool is too small for a spare one, or its size is unknown. Enlarge"
                            + " it, or set coordkit.pool-size",
                    key.name(),
                    taken.toSeconds());
        }
    }

    /** Returns the parts and participants that are open now, and opens no further one. */
    public List<Object> openParts() {
        return Stream.<Object>concat(participants.all().stream(), opened.values().stream())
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

    /**
     * First tells callers to reconnect. Then ends the work that Coordkit has started, while it can still use every
     * part. The service's own participants of transactions stay open until their coordinator has closed, so that a
     * decided transaction is still confirmed.
     */
    public void close() {
        if (!isClosing.compareAndSet(false, true)) {
            return;
        }
        started.cancel(false);
        List<Object> working = new ArrayList<>(participants.all());
        working.removeIf(each -> each instanceof BranchEndpoint own
                && opener.settings().runtime().endpoints.containsValue(own));
        slots.keySet().stream().map(opened::get).filter(Objects::nonNull).forEach(working::add);
        working.add(server);
        deadline.close("callers", server::drain);
        deadline.close("work", () -> WorkGate.close(WorkGate.of(working), WorkGate.GRACE));
        deadline.close("server", server::close);
        close(List.of(PartKey.TWO_PHASE, PartKey.TCC));
        deadline.close("participants", participants::close);
        opensNothing = true; // until here, a step may have opened any part, also a coordinator
        close(List.of(PartKey.TWO_PHASE, PartKey.TCC, PartKey.SAGAS, PartKey.OUTBOX));
        close(List.copyOf(slots.keySet()));
        deadline.close("connections", () -> {
            prepared.values().forEach(unstarted -> PartProvider.closeAll(unstarted.opened()));
            releaseSpares.run();
        });
    }

    private void close(List<PartKey<?>> keys) {
        for (PartKey<?> key : keys) {
            LazyStoreConnection<AutoCloseable> slot = slots.get(key);
            if (slot != null && closing.add(key)) {
                deadline.close(key.name(), slot::close);
            }
        }
    }
}
