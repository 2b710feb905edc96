package io.coordkit;

import io.coordkit.config.Settings;
import io.coordkit.internal.Stores;
import io.coordkit.txn.internal.RemoteServices;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;

/** The participants in the process of a kit from {@link Coordkit#on}, and the logs that they ask. Thread-safe. */
final class HostedParticipants {
    private final SetupDeclarations declared;
    private final Settings settings;
    private final String home;
    private final Map<String, Settings> askedLogs;
    private final Map<String, AutoCloseable> participants = new ConcurrentHashMap<>();
    private final Deque<AutoCloseable> opened = new ConcurrentLinkedDeque<>();

    /** An answer runs a step, which may open the coordinator or the sagas. These need all participants, so none asks before. */
    private final CompletableFuture<Boolean> allOpen = new CompletableFuture<>();

    HostedParticipants(SetupDeclarations declared, PartSettings partSettings) {
        this.declared = declared;
        settings = partSettings.participants();
        home = partSettings.home();
        askedLogs = partSettings.askedLogs();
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

    void open(Stores stores, InquiryEndpoint ownLog) {
        Map<String, InquiryEndpoint> others = new TreeMap<>();
        askedLogs.forEach((name, log) -> {
            InquiryEndpoint endpoint = RemoteServices.log(log);
            opened.push(endpoint);
            others.put(name, endpoint);
        });
        declared.locals.forEach((name, local) -> {
            Map<String, InquiryEndpoint> logs = new TreeMap<>(declared.served.contains(name) ? others : Map.of());
            if (declared.own.contains(name)) {
                logs.put(home, ownLog);
            }
            logs.replaceAll((any, log) -> inquiry -> allOpen.thenCompose(open -> log.ask(inquiry)));
            AutoCloseable participant =
                    stores.part("participants." + name).open(() -> local.open(declared.database, settings, logs));
            opened.push(participant);
            participants.put(name, participant);
        });
        allOpen.complete(true);
    }

    Collection<AutoCloseable> all() {
        return participants.values();
    }

    /** Returns the participants of one kind that this service calls itself, by name. */
    <T> Map<String, T> own(Class<T> kind) {
        return named(declared.own, kind);
    }

    /** Returns the participants of one kind that other services call, by name. */
    <T> Map<String, T> served(Class<T> kind) {
        return named(declared.served, kind);
    }

    private <T> Map<String, T> named(Set<String> names, Class<T> kind) {
        Map<String, T> found = new TreeMap<>();
        participants.forEach((name, participant) -> {
            if (names.contains(name) && kind.isInstance(participant)) {
                found.put(name, kind.cast(participant));
            }
        });
        return found;
    }

    void close() {
        allOpen.cancel(false);
        PartOpener.closeAll(opened);
    }
}
