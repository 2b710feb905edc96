package io.coordkit.internal.assembly;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.SharedSecrets;
import io.coordkit.internal.Stores;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.hook.HookRunner;
import io.coordkit.observe.CoordObserver;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.internal.MessageLimits;
import io.coordkit.saga.Saga;
import io.coordkit.saga.internal.StepCode;
import io.coordkit.txn.ParticipantSteps;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.internal.ParticipantProvider;
import io.coordkit.txn.internal.TransportProvider;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.TccProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.jspecify.annotations.Nullable;

/**
 * All that is known about a service before its parts open. {@code Coordkit.on}, {@code Coordkit.open}, the starter and
 * coordctl each fill one. Not thread-safe, but nothing changes it once the kit is open.
 */
public final class ServiceDescription {
    public static final String PREFIX = "coordkit.";

    /** Another service. */
    public record Remote(String url, SharedSecrets secrets) {
        public Remote {
            Objects.requireNonNull(url, "url");
        }
    }

    /** A participant in this process. */
    record Local<Q, R>(ParticipantType<Q, R> type, ParticipantSteps<Q, R> steps, ParticipantProvider provider) {
        boolean isForTcc() {
            return provider instanceof TccProvider;
        }

        AutoCloseable open(PartOpener opener, DataSource database, Map<String, InquiryEndpoint> logs) {
            return opener.openParticipant(database, type, steps, logs);
        }
    }

    /** The store of all parts whose settings name none. If it is null, only parts with settings exist. */
    final @Nullable DataSource database;

    /** The schemas of the first connection of {@link #database}, by its URL. */
    final Map<String, List<String>> searchPaths = new ConcurrentHashMap<>();

    /** See {@link PartContext#isFirstToReport}. */
    final Set<String> reported = ConcurrentHashMap.newKeySet();

    /** The kinds of ID tables that {@link MovedIds} has not found in {@link #database}. */
    final Set<String> missingIdTables = ConcurrentHashMap.newKeySet();

    /** The keys lack {@link #PREFIX}. */
    final Map<String, Object> values = new TreeMap<>();

    /** The objects to which values such as {@code app:redis} refer. */
    final Map<String, Object> clients = new TreeMap<>();

    /** The open participants in this process that the service calls itself. */
    public final Map<String, AutoCloseable> endpoints = new TreeMap<>();

    public final Map<String, XADataSource> xaDatabases = new TreeMap<>();

    /** A framework's settings for producers, by Kafka's own keys. */
    public final Map<String, Object> kafkaProducer = new TreeMap<>();

    final Map<String, Local<?, ?>> locals = new TreeMap<>();
    final Map<String, DeclaredLocks<?>> locking = new TreeMap<>();

    /** The names of the local participants that this service calls itself, and of those that others call. */
    final Set<String> own = new TreeSet<>();

    final Set<String> served = new TreeSet<>();
    final Map<String, Remote> remotes = new TreeMap<>();
    public final List<Saga<?>> sagas = new ArrayList<>();
    final Map<String, Destination> destinations = new TreeMap<>();
    final Map<String, Remote> remoteDestinations = new TreeMap<>();
    final Map<String, Destination> servedDestinations = new TreeMap<>();
    final Map<String, Remote> asked = new TreeMap<>();
    public boolean asksNobody;
    public boolean usesOwnServer;
    public CoordObserver observer = CoordObserver.NONE;
    public Stores stores = new Stores();

    /** Null for the framework on the class path. */
    public @Nullable ApplicationFramework framework;

    /** Null for the hook of the framework on the class path. */
    public @Nullable HookRunner hook;

    /** The name from the code. {@link PartSettings#serviceName} also knows the setting. */
    public @Nullable String name;

    TransportProvider.@Nullable Listening listening;

    public ServiceDescription(@Nullable DataSource database) {
        this.database = database;
        if (database != null) {
            clients.put("database", database);
        }
    }

    /** Describes a service by its settings alone. */
    public static ServiceDescription of(Map<String, ?> settings) {
        return new ServiceDescription(null).addSettings(settings, Map.of());
    }

    /** Adds settings by their full keys, and clients. They replace earlier ones of the same name. */
    public ServiceDescription addSettings(Map<String, ?> settings, Map<String, ?> objects) {
        if (database != null && objects.containsKey("database") && !database.equals(objects.get("database"))) {
            throw new ConfigurationException(
                    "A client has the name 'database', but that is the data source of Coordkit.on. Rename the client");
        }
        settings.forEach((key, value) -> values.put(key.substring(PREFIX.length()), value));
        clients.putAll(objects);
        return this;
    }

    /** Returns the hook for a part on this data source. */
    public HookRunner hookOn(DataSource source) {
        if (hook != null) {
            return hook;
        }
        ApplicationFramework found = ApplicationFramework.onClassPath();
        return new HookRunner(() -> found.hook(source));
    }

    /** Returns a copy without the declarations. */
    ServiceDescription onlySettings() {
        ServiceDescription copy = new ServiceDescription(database);
        copy.values.putAll(values);
        copy.clients.putAll(clients);
        return copy;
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

    /** Returns the participants in other processes, either those of sagas or those of transactions. */
    Map<String, Remote> remotes(boolean ofSagas) {
        Map<String, Remote> found = new TreeMap<>(remotes);
        found.keySet().removeIf(participant -> isCalledBySaga(participant) != ofSagas);
        return found;
    }

    private boolean isCalledBySaga(String participant) {
        return sagas.stream()
                .flatMap(saga -> saga.steps().stream())
                .anyMatch(step -> step.code() instanceof StepCode.Remote<?, ?, ?> remote
                        && remote.participant().name().equals(participant));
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
