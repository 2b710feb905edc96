package io.coordkit.spring;

import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.id.IdGenerator;
import io.coordkit.internal.ApplicationFramework;
import io.coordkit.internal.Stores;
import io.coordkit.internal.Threads;
import io.coordkit.lock.LockClient;
import io.coordkit.observe.CoordObserver;
import io.coordkit.outbox.internal.KafkaSettings;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.spi.BranchEndpoint;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Opens the locks, the id generators and the coordinators of an application, each from its own properties. So each of
 * them is a bean that the application can replace.
 */
final class CoordkitParts {
    private final Map<String, String> settings;
    private final ApplicationClients clients;
    private final CoordObserver observer;
    private final Threads threads;
    private final Stores stores = new Stores();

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
        others.keySet().removeIf(key -> SettingSource.PARTS.stream().anyMatch(key::startsWith));
        Coordkit.open(CoordkitConfig.fromMap(others)).close();
    }

    LockClient locks(String bean) {
        return open("coordkit.locks.", bean).locks();
    }

    /** Called through the bean definitions of {@link IdRegistrar}. */
    IdGenerator ids(String tag, String bean) {
        return open("coordkit.ids." + tag + ".", bean).ids(tag);
    }

    /** @param local the application's own participants, by their names */
    Tcc tcc(String bean, Map<String, BranchEndpoint> local) {
        Map<String, Object> given = new HashMap<>();
        local.forEach((name, endpoint) -> {
            String key = "coordkit.tcc.participants." + name;
            if (settings.containsKey(key)) {
                throw new ConfigurationException(key + " is set, but a bean with @Participant has that name, and the"
                        + " coordinator knows it already. Remove the property, or rename the participant");
            }
            given.put(key, endpoint);
        });
        return open("coordkit.tcc.", bean, given, Map.of()).tcc();
    }

    TwoPhase twoPhase(String bean) {
        return open("coordkit.two-phase.", bean).twoPhase();
    }

    /** Opens the outbox or the sagas. */
    Coordkit hosted(String part, String bean, ApplicationFramework host) {
        boolean usesKafka = settings.entrySet().stream()
                .anyMatch(setting -> setting.getKey().startsWith(part + ".destinations.")
                        && setting.getValue().matches("\\s*kafka:[^/].*"));
        // Beans are found on this thread. The one that opens the part would wait for Spring's lock.
        KafkaSettings kafka = new KafkaSettings(usesKafka ? clients.kafkaProducer() : Map.of());
        return open(part + ".", bean, Map.of(), Map.of(ApplicationFramework.CLIENT, host, KafkaSettings.CLIENT, kafka));
    }

    /** Returns the data source of the outbox or the sagas. Null if their database is no bean. */
    @Nullable
    DataSource database(String part, String bean) {
        String key = part + ".database";
        String value = settings.getOrDefault(key, "");
        return value.startsWith(ApplicationClients.PREFIX)
                        && clients.find(key, value, bean) instanceof DataSource source
                ? source
                : null;
    }

    /** The stores of the parts that are open so far. */
    Stores stores() {
        return stores;
    }

    boolean isSet(String key) {
        return settings.containsKey(key);
    }

    private Coordkit open(String prefix, String bean) {
        return open(prefix, bean, Map.of(), Map.of());
    }

    /**
     * @param bean the name of the bean that is created
     * @param given clients by the keys of the further settings that they are the values of
     * @param more clients by their names, to which no setting refers
     */
    private Coordkit open(String prefix, String bean, Map<String, Object> given, Map<String, Object> more) {
        Map<String, String> own = new TreeMap<>(settings);
        own.keySet().removeIf(key -> !key.startsWith(prefix) && !SettingSource.FOR_ALL_PARTS.contains(key));
        Map<String, Object> used = new HashMap<>(more);
        used.put(Stores.CLIENT, stores);
        own.forEach((key, value) -> {
            if (value.startsWith(ApplicationClients.PREFIX)) {
                String name = value.substring(ApplicationClients.PREFIX.length());
                Object client = clients.find(key, value, bean);
                used.put(name, client);
                clients.address(client).ifPresent(address -> stores.locate(value, address));
            }
        });
        given.forEach((key, client) -> {
            own.put(key, ApplicationClients.PREFIX + key);
            used.put(key, client);
        });
        return threads.call(
                "coordkit-open", () -> Coordkit.open(CoordkitConfig.fromMap(own).withClients(used), observer));
    }
}
