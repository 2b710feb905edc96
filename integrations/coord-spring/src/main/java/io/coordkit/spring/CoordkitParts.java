package io.coordkit.spring;

import io.coordkit.ConfigurationException;
import io.coordkit.id.IdGenerator;
import io.coordkit.internal.Stores;
import io.coordkit.internal.assembly.PartKey;
import io.coordkit.internal.assembly.PartOpener;
import io.coordkit.internal.assembly.PartSettings;
import io.coordkit.internal.assembly.ServiceBuilder;
import io.coordkit.internal.assembly.ServiceDescription;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.hook.HookRunner;
import io.coordkit.lock.LockClient;
import io.coordkit.observe.CoordObserver;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.spi.BranchEndpoint;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Opens the locks, the ID generators and the coordinators of an application, each from its own properties. So each of
 * them is a bean that the application can replace.
 */
final class CoordkitParts {
    private static final Pattern WORKER_STORE = Pattern.compile("coordkit\\.ids\\.(.+)\\.worker-store");

    private final Map<String, String> settings;
    private final ApplicationClients clients;
    private final CoordObserver observer;
    private final HookRunner hook;
    private final Threads threads;
    private final StartOrder order;
    private final ServerBeans servers;
    private final PartCloser closer;
    private final Stores stores = new Stores();

    /** The names of the generators that lease a worker ID. */
    private final List<String> leasingBeans;

    /** @param threads have the inheritable values of the thread that started the application */
    CoordkitParts(
            Map<String, String> settings,
            ApplicationClients clients,
            CoordObserver observer,
            HookRunner hook,
            Threads threads,
            StartOrder order,
            ServerBeans servers,
            PartCloser closer) {
        this.settings = settings;
        this.clients = clients;
        this.observer = observer;
        this.hook = hook;
        this.threads = threads;
        this.order = order;
        this.servers = servers;
        this.closer = closer;
        this.leasingBeans = settings.keySet().stream()
                .map(WORKER_STORE::matcher)
                .filter(Matcher::matches)
                .map(key -> IdRegistrar.beanName(key.group(1)))
                .toList();
        new PartSettings(ServiceDescription.of(settings)).refuseUnknownParts();
    }

    LockClient locks(String bean) {
        return open(PartKey.LOCKS, bean, describe("locks", bean));
    }

    /** Called through the bean definitions of {@link IdRegistrar}. */
    IdGenerator ids(String tag, String bean) {
        PartKey<IdGenerator> part = PartKey.ids(tag);
        PartOpener opener = new PartOpener(describe(part.name(), bean));
        closer.include(bean);
        AutoCloseable ids = threads.call("coordkit-open", () -> opener.begin(part));
        try {
            order.beforeWaitOf(bean, leasingBeans);
        } catch (RuntimeException | Error e) {
            PartOpener.close(ids);
            throw e;
        }
        return threads.call("coordkit-open", () -> PartOpener.awaitReady(part, ids));
    }

    /** @param local the application's own participants, by their names */
    <T extends TxnService> T coordinator(PartKey<T> part, String bean, Map<String, BranchEndpoint> local) {
        for (String name : local.keySet()) {
            String key = "coordkit.tcc.participants." + name;
            if (part.equals(PartKey.TCC) && settings.containsKey(key)) {
                throw new ConfigurationException(key + " is set, but a bean with @Participant has that name, and the"
                        + " coordinator knows it already. Remove the property, or rename the participant");
            }
        }
        PartSettings service = describe(part.name(), bean);
        servers.requireFor(part.name(), service);
        local.forEach(service.runtime()::addEndpoint);
        if (isSet("coordkit." + part.name() + ".name")) {
            order.beforeNamedCoordinator();
        }
        return open(part, bean, service);
    }

    /** Opens the outbox or the sagas. */
    <T extends AutoCloseable> T hosted(PartKey<T> part, String bean, ApplicationFramework host) {
        boolean usesKafka = settings.entrySet().stream()
                .anyMatch(setting -> setting.getKey().startsWith("coordkit." + part.name() + ".destinations.")
                        && setting.getValue().matches("\\s*kafka:[^/].*"));
        ServiceBuilder service = builder(part.name(), bean)
                .framework(host)
                .kafkaProducer(usesKafka ? clients.kafkaProducer() : Map.of());
        return open(part, bean, new PartSettings(service.build()));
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

    /** The stores of the components that are open so far. */
    Stores stores() {
        return stores;
    }

    boolean isSet(String key) {
        return settings.containsKey(key);
    }

    /**
     * Describes the application, with the clients of one component. Beans are found on this thread, because the one
     * that opens the component would wait for Spring's lock.
     *
     * @param bean the name of the bean that is created
     */
    PartSettings describe(String part, String bean) {
        return new PartSettings(builder(part, bean).build());
    }

    private ServiceBuilder builder(String part, String bean) {
        Map<String, Object> used = new HashMap<>();
        settings.forEach((key, value) -> {
            if (key.startsWith("coordkit." + part + ".") && value.startsWith(ApplicationClients.PREFIX)) {
                String name = value.substring(ApplicationClients.PREFIX.length());
                Object client = clients.find(key, value, bean);
                used.put(name, client);
                clients.address(client).ifPresent(address -> stores.locate(value, address));
            }
        });
        return new ServiceBuilder(null)
                .addSettings(settings, used)
                .observer(observer)
                .hook(hook)
                .stores(stores);
    }

    private <T extends AutoCloseable> T open(PartKey<T> part, String bean, PartSettings service) {
        closer.include(bean);
        return threads.call("coordkit-open", () -> new PartOpener(service).open(part));
    }
}
