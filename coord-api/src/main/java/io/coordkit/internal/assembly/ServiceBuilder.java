package io.coordkit.internal.assembly;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.Stores;
import io.coordkit.internal.assembly.ServiceDescription.Local;
import io.coordkit.internal.assembly.ServiceDescription.Remote;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.hook.HookRunner;
import io.coordkit.observe.CoordObserver;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.internal.MessageLimits;
import io.coordkit.saga.Saga;
import io.coordkit.txn.ParticipantSteps;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.internal.TransportProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.jspecify.annotations.Nullable;

/**
 * Collects the settings and declarations of a service, and rejects a name that is declared twice. {@code Coordkit.on},
 * {@code Coordkit.open}, the starter and coordctl each fill one. {@link ServiceDescription} explains the fields. Not
 * thread-safe.
 */
public final class ServiceBuilder {
    final @Nullable DataSource database;
    final Map<String, Object> values = new TreeMap<>();
    final Map<String, Object> clients = new TreeMap<>();
    final Map<String, XADataSource> xaDatabases = new TreeMap<>();
    final Map<String, Object> kafkaProducer = new TreeMap<>();
    final Map<String, Local<?, ?>> locals = new TreeMap<>();
    final Map<String, DeclaredLocks<?>> locking = new TreeMap<>();
    final Set<String> own = new TreeSet<>();
    final Set<String> served = new TreeSet<>();
    final Map<String, Remote> remotes = new TreeMap<>();
    final List<Saga<?>> sagas = new ArrayList<>();
    final Map<String, Destination> destinations = new TreeMap<>();
    final Map<String, Remote> remoteDestinations = new TreeMap<>();
    final Map<String, Destination> servedDestinations = new TreeMap<>();
    final Map<String, Remote> asked = new TreeMap<>();
    boolean asksNobody;
    boolean usesOwnServer;
    TransportProvider.@Nullable Listening listening;
    CoordObserver observer = CoordObserver.NONE;

    @Nullable
    Stores stores;

    @Nullable
    ApplicationFramework framework;

    @Nullable
    HookRunner hook;

    @Nullable
    String name;

    public ServiceBuilder(@Nullable DataSource database) {
        this.database = database;
        if (database != null) {
            clients.put("database", database);
        }
    }

    /** Returns a description that later calls of this builder do not change. */
    public ServiceDescription build() {
        return new ServiceDescription(this);
    }

    /** Adds settings by their full keys, and clients. They replace earlier ones of the same name. */
    public ServiceBuilder addSettings(Map<String, ?> settings, Map<String, ?> objects) {
        if (database != null && objects.containsKey("database") && !database.equals(objects.get("database"))) {
            throw new ConfigurationException(
                    "A client has the name 'database', but that is the data source of Coordkit.on. Rename the client");
        }
        settings.forEach((key, value) -> values.put(key.substring(ServiceDescription.PREFIX.length()), value));
        clients.putAll(objects);
        return this;
    }

    public ServiceBuilder name(String name) {
        this.name = name;
        return this;
    }

    public ServiceBuilder observer(CoordObserver observer) {
        this.observer = observer;
        return this;
    }

    /** Without this call, each description has a registry of its own. */
    public ServiceBuilder stores(Stores stores) {
        this.stores = stores;
        return this;
    }

    public ServiceBuilder framework(ApplicationFramework framework) {
        this.framework = framework;
        return this;
    }

    public ServiceBuilder hook(HookRunner hook) {
        this.hook = hook;
        return this;
    }

    public boolean hasHook() {
        return hook != null;
    }

    public ServiceBuilder kafkaProducer(Map<String, ?> settings) {
        kafkaProducer.putAll(settings);
        return this;
    }

    public void askNobody() {
        asksNobody = true;
    }

    public void useOwnServer() {
        usesOwnServer = true;
    }

    public void addSaga(Saga<?> definition) {
        sagas.add(Objects.requireNonNull(definition, "definition"));
    }

    public void addXaDatabase(String resource, XADataSource source) {
        Objects.requireNonNull(source, "source");
        requireNew("database", partOfAKey("database", resource), xaDatabases.putIfAbsent(resource, source) == null);
    }

    public <Q, R> void addOwn(ParticipantType<Q, R> type, ParticipantSteps<Q, R> steps) {
        String participant = type.name();
        requireNew("participant", participant, !own.contains(participant) && !remotes.containsKey(participant));
        addLocal(type, steps);
        own.add(participant);
    }

    public <Q, R> void addServed(ParticipantType<Q, R> type, ParticipantSteps<Q, R> steps) {
        requireNew("served participant", type.name(), !served.contains(type.name()));
        addLocal(type, steps);
        served.add(type.name());
    }

    /** A participant that is both own and served has one guard. */
    private <Q, R> void addLocal(ParticipantType<Q, R> type, ParticipantSteps<Q, R> steps) {
        Local<Q, R> local = new Local<>(type, steps, ParticipantProvider.of(type.name(), steps));
        Local<?, ?> earlier = locals.putIfAbsent(type.name(), local);
        if (earlier != null && !earlier.steps().equals(steps)) {
            throw new ConfigurationException("participant(...) and serve(...) have different steps for '" + type.name()
                    + "'. Pass the same object to both");
        }
    }

    public void addLocking(DeclaredLocks<?> locks) {
        String participant = locks.type().name();
        requireNew("locking of participant", participant, locking.putIfAbsent(participant, locks) == null);
    }

    public void addRemote(String participant, Remote remote) {
        requireNew(
                "participant",
                participant,
                !own.contains(participant) && remotes.putIfAbsent(participant, remote) == null);
    }

    public void addDestination(String destination, Destination code) {
        requireNewDestination(destination);
        destinations.put(destination, Objects.requireNonNull(code, "destination"));
    }

    public void addRemoteDestination(String destination, Remote remote) {
        requireNewDestination(destination);
        remoteDestinations.put(destination, remote);
    }

    private void requireNewDestination(String destination) {
        requireNew(
                "destination",
                MessageLimits.name("destination", destination),
                !destinations.containsKey(destination) && !remoteDestinations.containsKey(destination));
    }

    public void addServed(String destination, Destination code) {
        Objects.requireNonNull(code, "destination");
        requireNew(
                "served destination",
                MessageLimits.name("destination", destination),
                servedDestinations.putIfAbsent(destination, code) == null);
    }

    public void addAsked(String log, Remote remote) {
        requireNew("asked service", log, asked.putIfAbsent(log, remote) == null);
    }

    public void listen(TransportProvider.Listening where) {
        if (listening != null) {
            throw new ConfigurationException("listen(...) was called twice, but a kit has only one server");
        }
        listening = where;
    }

    /** For a name in the middle of the key of a setting, where a dot ends it. */
    private static String partOfAKey(String what, String name) {
        if (name.contains(".")) {
            throw new ConfigurationException(
                    "The " + what + " '" + name + "' has a dot in its name. Coordkit.on takes only names without dots");
        }
        return name;
    }

    private static void requireNew(String what, String name, boolean isNew) {
        if (!isNew) {
            throw new ConfigurationException("The " + what + " '" + name + "' is declared twice. Remove one of them");
        }
    }
}
