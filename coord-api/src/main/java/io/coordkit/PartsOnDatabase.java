package io.coordkit;

import io.coordkit.id.IdGenerator;
import io.coordkit.id.IdTags;
import io.coordkit.internal.LazyStoreConnection;
import io.coordkit.internal.Stores;
import io.coordkit.internal.Threads;
import io.coordkit.internal.WorkGate;
import io.coordkit.lock.LockClient;
import io.coordkit.outbox.Outbox;
import io.coordkit.saga.Saga;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.spi.BranchEndpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of a kit from {@link Coordkit#on}. {@link Coordkit#open} opens each of them from its own settings, at the
 * start or at its first use. Recovered work may ask for a part during the start, so any thread may open any part.
 * Thread-safe.
 */
final class PartsOnDatabase implements KitParts {
    private static final Logger log = LoggerFactory.getLogger(Coordkit.class);
    private static final Duration SLOW_OPENING = Duration.ofSeconds(5);

    private final SetupDeclarations declared;
    private final Stores stores = new Stores();
    private final Threads threads = Threads.ofOpener();
    private final PartSettings settings;
    private final HostedParticipants participants;
    private final KitServer server;

    /** By the interface of a part, or by the tag of a generator. */
    private final Map<Object, LazyStoreConnection<Coordkit>> slots = new ConcurrentHashMap<>();

    /** The parts with the same keys, once they are open. Reading them takes no lock. */
    private final Map<Object, Coordkit> opened = new ConcurrentHashMap<>();

    private final AtomicBoolean isClosing = new AtomicBoolean();
    private volatile boolean isStarted;
    private volatile boolean opensNothing;

    PartsOnDatabase(SetupDeclarations declared) {
        this.declared = declared;
        settings = new PartSettings(declared, stores);
        settings.refuseUnknownParts();
        participants = new HostedParticipants(declared, settings);
        server = new KitServer(declared, hasRemotesOfTcc());
    }

    private boolean hasRemotesOfTcc() {
        return !settings.remotesOfTcc().isEmpty() || settings.isSet("tcc.participants");
    }

    Stores stores() {
        return stores;
    }

    /** Opens what is declared or set. Destinations in this process and the server come last. */
    void start() {
        participants.open(stores, inquiry -> tcc().inquiries().ask(inquiry));
        if (settings.isSet("locks")) {
            part(LockClient.class);
        }
        settings.tags().forEach(this::ids);
        if (!declared.destinations.isEmpty() || !declared.remoteDestinations.isEmpty() || settings.isSet("outbox")) {
            outbox();
        }
        if (!participants.own(BranchEndpoint.class).isEmpty() || hasRemotesOfTcc() || settings.isSet("tcc")) {
            tcc();
        }
        part(TwoPhase.class);
        if (!declared.sagas.isEmpty() || settings.isSet("sagas")) {
            part(Sagas.class);
        }
        declared.destinations.forEach((name, destination) -> outbox().deliverTo(name, destination));
        server.start(participants, hasRemotesOfTcc() ? Map.of(settings.home(), tcc().inquiries()) : Map.of());
        isStarted = true;
    }

    @Override
    public <T> @Nullable T part(Class<T> type) {
        if (type == LockClient.class) {
            return type.cast(slot(type, () -> open(settings.locks())).locks());
        }
        if (type == Sagas.class) {
            return type.cast(slot(type, this::openSagas).sagas());
        }
        if (type == TwoPhase.class) {
            return opened.containsKey(type) || settings.isSet("two-phase")
                    ? type.cast(slot(type, () -> open(settings.twoPhase())).twoPhase())
                    : null;
        }
        return type.cast(type == Tcc.class ? tcc() : outbox());
    }

    private Tcc tcc() {
        return slot(Tcc.class, () -> open(settings.tcc(participants.own(BranchEndpoint.class))))
                .tcc();
    }

    private Outbox outbox() {
        return slot(Outbox.class, () -> open(settings.outbox())).outbox();
    }

    private Coordkit openSagas() {
        Coordkit kit = open(settings.sagas(participants.own(SagaEndpoint.class)));
        try {
            kit.sagas().register(declared.sagas.toArray(Saga<?>[]::new));
            return kit;
        } catch (RuntimeException e) {
            kit.close();
            throw e;
        }
    }

    @Override
    public IdGenerator ids(String tag) {
        return slot(tag, () -> {
                    CoordkitConfig config = settings.ids(IdTags.require(tag));
                    MovedIds.refuseRepeats(tag, config);
                    return open(config);
                })
                .ids(tag);
    }

    private Coordkit open(CoordkitConfig config) {
        return Coordkit.open(config, declared.observer);
    }

    /** Opens on a thread of its own, because the first user may be in a transaction or belong to one tenant. */
    private Coordkit slot(Object key, Supplier<Coordkit> open) {
        Coordkit kit = opened.get(key);
        if (kit != null) {
            return kit;
        }
        Supplier<Coordkit> once = () -> {
            if (opensNothing) {
                throw new IllegalStateException("This Coordkit is closed");
            }
            long start = System.nanoTime();
            try {
                Coordkit fresh = threads.call("coordkit-open", open);
                opened.put(key, fresh);
                return fresh;
            } finally {
                warnIfSlow(key, Duration.ofNanos(System.nanoTime() - start));
            }
        };
        return slots.computeIfAbsent(key, absent -> new LazyStoreConnection<>(once, Coordkit::close))
                .get();
    }

    private void warnIfSlow(Object key, Duration taken) {
        if (isStarted && taken.compareTo(SLOW_OPENING) > 0) {
            log.warn(
                    "The first use of {} has waited {} s for that part to open, which needs a free connection. If"
                            + " the waiting threads hold all connections, ask the kit for the part right after open()",
                    key instanceof Class<?> type ? type.getSimpleName() : "the ids '" + key + "'",
                    taken.toSeconds());
        }
    }

    @Override
    public List<Object> open() {
        List<Object> all = new ArrayList<>(participants.all());
        opened.values().forEach(kit -> all.addAll(kit.openParts()));
        return all;
    }

    @Override
    public OptionalInt port() {
        return server.port();
    }

    /**
     * First ends the work that Coordkit has started, while it can still use every part. The service's own participants
     * of TCC stay open until their coordinator has closed, so that a decided transaction is still confirmed.
     */
    @Override
    public void close() {
        if (!isClosing.compareAndSet(false, true)) {
            return;
        }
        List<Object> working = open();
        working.removeAll(participants.own(BranchEndpoint.class).values());
        working.add(server);
        WorkGate.close(WorkGate.of(working), WorkGate.GRACE);
        server.close();
        close(List.of(TwoPhase.class, Tcc.class));
        participants.close();
        opensNothing = true; // until here, a step may have opened any part, also a coordinator
        close(List.of(TwoPhase.class, Tcc.class, Sagas.class, Outbox.class));
        close(List.copyOf(slots.keySet()));
    }

    private void close(List<?> keys) {
        for (Object key : keys) {
            LazyStoreConnection<Coordkit> slot = slots.get(key);
            if (slot != null) {
                slot.close();
            }
        }
    }
}
