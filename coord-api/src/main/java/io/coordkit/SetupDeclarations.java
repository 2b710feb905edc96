package io.coordkit;

import io.coordkit.config.Settings;
import io.coordkit.internal.SharedSecrets;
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
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** What the user has told a {@link CoordkitSetup}. Not thread-safe, but nothing changes it once the kit is open. */
final class SetupDeclarations {
    /** Another service. */
    record Remote(String url, SharedSecrets secrets) {
        Remote {
            Objects.requireNonNull(url, "url");
        }
    }

    /** A participant in this process. */
    record Local<Q, R>(ParticipantType<Q, R> type, ParticipantSteps<Q, R> steps, ParticipantProvider provider) {
        boolean isForTcc() {
            return provider instanceof TccProvider;
        }

        AutoCloseable open(DataSource database, Settings settings, Map<String, InquiryEndpoint> logs) {
            return provider.openParticipant(database, type, steps, settings, logs);
        }
    }

    final DataSource database;
    final Map<String, Local<?, ?>> locals = new TreeMap<>();

    /** The names of the local participants that this service calls itself, and of those that others call. */
    final Set<String> own = new TreeSet<>();

    final Set<String> served = new TreeSet<>();
    final Map<String, Remote> remotes = new TreeMap<>();
    final List<Saga<?>> sagas = new ArrayList<>();
    final Map<String, Destination> destinations = new TreeMap<>();
    final Map<String, Remote> remoteDestinations = new TreeMap<>();
    final Map<String, Destination> servedDestinations = new TreeMap<>();
    final Map<String, Remote> asked = new TreeMap<>();
    boolean asksNobody;
    CoordkitConfig config = CoordkitConfig.fromMap(Map.of());
    CoordObserver observer = CoordObserver.NONE;

    @Nullable
    String name;

    TransportProvider.@Nullable Listening listening;

    SetupDeclarations(DataSource database) {
        this.database = database;
    }

    <Q, R> void addOwn(ParticipantType<Q, R> type, ParticipantSteps<Q, R> steps) {
        String participant = partOfAKey("participant", type.name());
        requireNew("participant", participant, !own.contains(participant) && !remotes.containsKey(participant));
        addLocal(type, steps);
        own.add(participant);
    }

    <Q, R> void addServed(ParticipantType<Q, R> type, ParticipantSteps<Q, R> steps) {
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

    void addRemote(String participant, Remote remote) {
        partOfAKey("participant", participant);
        requireNew(
                "participant",
                participant,
                !own.contains(participant) && remotes.putIfAbsent(participant, remote) == null);
    }

    void addDestination(String destination, Destination code) {
        requireNewDestination(destination);
        destinations.put(destination, Objects.requireNonNull(code, "destination"));
    }

    void addRemoteDestination(String destination, Remote remote) {
        requireNewDestination(partOfAKey("destination", destination));
        remoteDestinations.put(destination, remote);
    }

    private void requireNewDestination(String destination) {
        requireNew(
                "destination",
                MessageLimits.name("destination", destination),
                !destinations.containsKey(destination) && !remoteDestinations.containsKey(destination));
    }

    void addServed(String destination, Destination code) {
        Objects.requireNonNull(code, "destination");
        requireNew(
                "served destination",
                MessageLimits.name("destination", destination),
                servedDestinations.putIfAbsent(destination, code) == null);
    }

    void addAsked(String log, Remote remote) {
        requireNew("asked service", log, asked.putIfAbsent(log, remote) == null);
    }

    void listen(TransportProvider.Listening where) {
        if (listening != null) {
            throw new ConfigurationException("listen(...) was called twice, but a kit has only one server");
        }
        listening = where;
    }

    /** Whether a declared saga has a remote step for this participant. */
    boolean isCalledBySaga(String participant) {
        return sagas.stream()
                .flatMap(saga -> saga.steps().stream())
                .anyMatch(step -> step.code() instanceof StepCode.Remote<?, ?, ?> remote
                        && remote.participant().name().equals(participant));
    }

    /** Dots separate the names in the key of a setting. */
    static String partOfAKey(String what, String name) {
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
