package io.coordkit.internal.assembly;

import io.coordkit.internal.SharedSecrets;
import io.coordkit.internal.Stores;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.hook.HookRunner;
import io.coordkit.observe.CoordObserver;
import io.coordkit.outbox.Destination;
import io.coordkit.saga.Saga;
import io.coordkit.saga.internal.StepCode;
import io.coordkit.txn.ParticipantSteps;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.internal.TransportProvider;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.util.Collections;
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
 * All that is known about a service before its components open. {@link ServiceBuilder} creates it. What changes later is in
 * {@link KitRuntime}. Immutable, but it refers to objects that are not.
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

    /** The store of all components whose settings name none. If it is null, only components with settings exist. */
    final @Nullable DataSource database;

    /** The keys lack {@link #PREFIX}. */
    final Map<String, Object> values;

    /** The objects to which values such as {@code app:redis} refer. */
    final Map<String, Object> clients;

    public final Map<String, XADataSource> xaDatabases;

    /** A framework's settings for producers, by Kafka's own keys. */
    public final Map<String, Object> kafkaProducer;

    final Map<String, Local<?, ?>> locals;
    final Map<String, DeclaredLocks<?>> locking;

    /** The names of the local participants that this service calls itself. */
    final Set<String> own;

    /** The names of the local participants that other services call. */
    final Set<String> served;

    private final Map<String, Remote> remotes;
    final List<Saga<?>> sagas;
    final Map<String, Destination> destinations;
    final Map<String, Remote> remoteDestinations;
    final Map<String, Destination> servedDestinations;
    final Map<String, Remote> asked;
    final boolean asksNobody;
    final boolean usesOwnServer;
    final TransportProvider.@Nullable Listening listening;
    final CoordObserver observer;

    /** The registry that {@link KitRuntime} uses. The starter gives the same one to the descriptions of all its beans. */
    public final Stores stores;

    /** Null for the framework on the class path. */
    final @Nullable ApplicationFramework framework;

    /** Null for the hook of the framework on the class path. */
    private final @Nullable HookRunner hook;

    /** The name from the code. {@link PartSettings#serviceName} also knows the setting. */
    final @Nullable String name;

    ServiceDescription(ServiceBuilder builder) {
        database = builder.database;
        values = frozen(builder.values);
        clients = frozen(builder.clients);
        xaDatabases = frozen(builder.xaDatabases);
        kafkaProducer = frozen(builder.kafkaProducer);
        locals = frozen(builder.locals);
        locking = frozen(builder.locking);
        own = frozen(builder.own);
        served = frozen(builder.served);
        remotes = frozen(builder.remotes);
        sagas = List.copyOf(builder.sagas);
        destinations = frozen(builder.destinations);
        remoteDestinations = frozen(builder.remoteDestinations);
        servedDestinations = frozen(builder.servedDestinations);
        asked = frozen(builder.asked);
        asksNobody = builder.asksNobody;
        usesOwnServer = builder.usesOwnServer;
        listening = builder.listening;
        observer = builder.observer;
        stores = Objects.requireNonNullElseGet(builder.stores, Stores::new);
        framework = builder.framework;
        hook = builder.hook;
        name = builder.name;
    }

    private static <V> Map<String, V> frozen(Map<String, V> byName) {
        return Collections.unmodifiableMap(new TreeMap<>(byName));
    }

    private static Set<String> frozen(Set<String> names) {
        return Collections.unmodifiableSet(new TreeSet<>(names));
    }

    /** Describes a service by its settings alone. */
    public static ServiceDescription of(Map<String, ?> settings) {
        return new ServiceBuilder(null).addSettings(settings, Map.of()).build();
    }

    /** Returns the hook for a component on this data source. */
    public HookRunner hookOn(DataSource source) {
        if (hook != null) {
            return hook;
        }
        ApplicationFramework found = ApplicationFramework.onClassPath();
        return new HookRunner(() -> found.hook(source));
    }

    /** Returns a builder with the settings and clients, but without the declarations. */
    ServiceBuilder onlySettings() {
        ServiceBuilder copy = new ServiceBuilder(database);
        copy.values.putAll(values);
        copy.clients.putAll(clients);
        return copy;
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
}
