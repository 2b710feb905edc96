package io.coordkit.spring;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.id.IdGenerator;
import io.coordkit.internal.Threads;
import io.coordkit.lock.LockClient;
import io.coordkit.observe.CoordObserver;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TwoPhase;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Opens the locks, the id generators and the coordinators of an application, each from its own properties. So each of
 * them is a bean that the application can replace.
 */
final class CoordkitParts {
    private static final List<String> PARTS =
            List.of("coordkit.locks.", "coordkit.ids.", "coordkit.tcc.", "coordkit.two-phase.");

    private final Map<String, String> settings;
    private final ApplicationClients clients;
    private final CoordObserver observer;
    private final Threads threads;

    /** @param threads have the inheritable values of the thread that started the application */
    CoordkitParts(Map<String, String> settings, ApplicationClients clients, CoordObserver observer, Threads threads) {
        this.settings = settings;
        this.clients = clients;
        this.observer = observer;
        this.threads = threads;
        refuseUnknownParts();
    }

    private void refuseUnknownParts() {
        Map<String, String> others = new TreeMap<>(settings);
        others.keySet().removeIf(key -> PARTS.stream().anyMatch(key::startsWith));
        Coordkit.open(CoordkitConfig.fromMap(others)).close();
    }

    LockClient locks(String bean) {
        return open("coordkit.locks.", bean).locks();
    }

    /** Called through the bean definitions of {@link IdRegistrar}. */
    IdGenerator ids(String tag, String bean) {
        return open("coordkit.ids." + tag + ".", bean).ids(tag);
    }

    Tcc tcc(String bean) {
        return open("coordkit.tcc.", bean).tcc();
    }

    TwoPhase twoPhase(String bean) {
        return open("coordkit.two-phase.", bean).twoPhase();
    }

    /** @param bean the name of the bean that is created */
    private Coordkit open(String prefix, String bean) {
        Map<String, String> own = new TreeMap<>(settings);
        own.keySet().removeIf(key -> !key.startsWith(prefix) && !key.equals("coordkit.schema"));
        Map<String, Object> used = new HashMap<>();
        own.forEach((key, value) -> {
            if (value.startsWith(ApplicationClients.PREFIX)) {
                String name = value.substring(ApplicationClients.PREFIX.length());
                used.put(name, clients.find(key, value, bean));
            }
        });
        return threads.call(
                "coordkit-open", () -> Coordkit.open(CoordkitConfig.fromMap(own).withClients(used), observer));
    }
}
