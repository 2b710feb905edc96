package io.coordkit.internal.assembly;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.internal.WorkGate;
import io.coordkit.lock.LockClient;
import io.coordkit.txn.internal.NamedLogs;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Supplier;

/**
 * The participants in the process of a Coordkit instance from {@code Coordkit.on}, and the logs that they ask.
 * Thread-safe.
 */
final class HostedParticipants {
    private final ServiceDescription declared;
    private final PartOpener opener;
    private final Map<String, Settings> askedLogs;
    private final Map<String, AutoCloseable> participants = new ConcurrentHashMap<>();
    private final Deque<Runnable> opened = new ConcurrentLinkedDeque<>();

    /**
     * An answer runs a step, which may use any component. So no participant asks before the Coordkit instance has
     * started.
     */
    private final CompletableFuture<?> started;

    HostedParticipants(PartOpener opener, CompletableFuture<?> started) {
        this.opener = opener;
        this.started = started;
        declared = opener.settings().service();
        if (declared.database == null && opener.settings().isSet("participants")) {
            throw new ConfigurationException("The settings below coordkit.participants need Coordkit.on or the starter,"
                    + " because Coordkit.open opens no participants. Remove them");
        }
        declared.locking.forEach((name, locks) -> locks.check(declared.locals.get(name)));
        String home = opener.settings().home("tcc");
        askedLogs = opener.settings().askedLogs();
        List<String> served = declared.locals.entrySet().stream()
                .filter(local -> local.getValue().isForTcc() && declared.served.contains(local.getKey()))
                .map(Map.Entry::getKey)
                .toList();
        if (served.isEmpty() && !askedLogs.isEmpty()) {
            throw new ConfigurationException("The service asks " + askedLogs.keySet() + " for outcomes, but serves no"
                    + " participant of TCC transactions. Offer one with serve(...), or remove asks(...)");
        }
        if (!served.isEmpty() && askedLogs.isEmpty() != declared.asksNobody) {
            throw new ConfigurationException("The served participants " + served + " need a way to learn an outcome"
                    + " if neither confirm nor cancel arrives. Call asks(name, url, access) for each calling service,"
                    + " or asksNobody() to accept reservations that stay open, but not both");
        }
        if (served.stream().anyMatch(declared.own::contains) && (declared.asksNobody || askedLogs.containsKey(home))) {
            throw new ConfigurationException("A participant that this service both calls and serves must tell the logs"
                    + " apart. Call asks(...) for each other service, with a name other than '" + home + "'");
        }
    }

    /** @param lockClient is called only if a participant locks */
    void open(Map<String, InquiryEndpoint> ownLogs, Supplier<LockClient> lockClient) {
        Map<String, InquiryEndpoint> others = new TreeMap<>();
        askedLogs.forEach((name, settings) -> {
            InquiryEndpoint log = Peer.log(settings, opened);
            others.put(name, inquiry -> started.thenCompose(done -> log.ask(inquiry)));
        });
        declared.locals.forEach((name, local) -> {
            Map<String, InquiryEndpoint> logs = new TreeMap<>(declared.served.contains(name) ? others : Map.of());
            if (declared.own.contains(name)) {
                ownLogs.forEach((home, log) -> NamedLogs.addOwn(logs, home, log));
            }
            DeclaredLocks<?> locks = declared.locking.get(name);
            ServiceDescription.Local<?, ?> complete = locks == null ? local : locks.around(local, lockClient.get());
            AutoCloseable participant = complete.open(opener, Objects.requireNonNull(declared.database), logs);
            opened.push(() -> PartOpener.close(participant));
            participants.put(name, participant);
            if (declared.own.contains(name)) {
                opener.settings().runtime().addEndpoint(name, participant);
            }
        });
    }

    Collection<AutoCloseable> all() {
        return participants.values();
    }

    /** Returns the participants of one kind that other services call, by name. */
    <T> Map<String, T> served(Class<T> kind) {

        Map<String, T> found = new TreeMap<>();
        participants.forEach((name, participant) -> {
            if (declared.served.contains(name) && kind.isInstance(participant)) {
                found.put(name, kind.cast(participant));
            }
        });
        return found;
    }

    void close() {
        WorkGate.close(WorkGate.of(participants.values()), WorkGate.GRACE);
        PartProvider.closeAll(opened);
    }
}
