package io.coordkit.ctl.doctor;

import io.coordkit.ConfigurationException;
import io.coordkit.ctl.settings.ApplicationSettings;
import io.coordkit.internal.StoreUse;
import io.coordkit.internal.assembly.PartSettings;
import io.coordkit.internal.assembly.ServiceDescription;
import io.coordkit.internal.concurrent.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Checks all stores at the same time, so that one that does not answer delays no other. */
public final class Doctor {
    /** A store that is slow to answer every question is given up after this many timeouts. */
    private static final int MAX_TIMEOUTS = 4;

    private static final String SETTINGS = "settings";
    private static final String START = "start";
    private static final String ACCEPTED = "The application's start accepts the settings";

    private final List<Checklist> lists = new ArrayList<>();
    private final Map<Thread, Checklist> running = new LinkedHashMap<>();
    private final Threads threads = Threads.ofOpener();
    private final Duration timeout;

    private Doctor(Duration timeout) {
        this.timeout = timeout;
    }

    /**
     * Returns the findings about the settings, and then those of each store. A finding that applies to several
     * components appears once.
     *
     * @param timeout the maximum wait for one answer
     * @throws ConfigurationException if the application has no settings of Coordkit
     */
    public static List<Finding> examine(ApplicationSettings application, Duration timeout) throws InterruptedException {
        StoreFinder stores = new StoreFinder(application);
        if (stores.parts().isEmpty()) {
            throw new ConfigurationException("There are no settings of a store. Name the application's file with"
                    + " --config, or the store with --uri");
        }
        Doctor doctor = new Doctor(timeout);
        Map<String, Checklist.Check> starts = new LinkedHashMap<>();
        for (String part : stores.parts()) {
            Checklist list = doctor.list(part, SETTINGS);
            list.read(() -> {
                List<ConfiguredStore> found = stores.of(part);
                found.forEach(store -> doctor.start(store, list, application));
                new SettingsChecks(application, list).all(part, found);
                if (!part.matches("participants|two-phase\\.databases\\..*")) {
                    starts.put(part, StartChecks.of(application, part));
                }
            });
        }
        doctor.list("all", SETTINGS).check(START, ACCEPTED, () -> StartChecks.others(application));
        doctor.awaitAll();
        starts.forEach(doctor::dryRun);
        doctor.awaitAll();
        return merged(doctor.lists);
    }

    /** The start would only repeat that a store is unusable, and would wait for it with its own timeouts. */
    private void dryRun(String part, Checklist.Check start) {
        if (lists.stream().noneMatch(list -> list.isUnusableFor(part))) {
            Checklist list = list(part, SETTINGS);
            running.put(threads.start("coordctl-doctor", () -> list.check(START, ACCEPTED, start)), list);
        }
    }

    private Checklist list(String part, String store) {
        Checklist list = new Checklist(part, store, timeout);
        lists.add(list);
        return list;
    }

    private void start(ConfiguredStore store, Checklist ofSettings, ApplicationSettings application) {
        switch (store.uri().split("[:+]", 2)[0].toLowerCase(Locale.ROOT)) {
            case "jdbc" -> {
                boolean requiresDurable = new PartSettings(ServiceDescription.of(application.values("")))
                        .context()
                        .requiresDurable();
                start(store, store.uri(), list -> () -> DatabaseChecks.run(store, list, requiresDurable));
            }
            case "redis", "rediss" -> start(store, store.uri(), list -> () -> RedisChecks.run(store, list));
            case "etcd", "etcds" -> start(store, store.uri(), list -> () -> EtcdChecks.run(store, list));
            case "zk", "zks", "zookeeper" ->
                start(store, store.uri(), list -> () -> ZooKeeperEnsembleChecks.run(store, list));
            case "file" -> start(store, store.uri(), list -> () -> LocalChecks.directory(store, list));
            case "memory" -> start(store, store.uri(), list -> () -> LocalChecks.memory(list));
            case "redlock", "redlocks" -> {
                RedlockChecks redlock = new RedlockChecks(store);
                redlock.nodes(ofSettings)
                        .forEach(node -> start(store, node.uris().get(0), list -> () -> redlock.run(node, list)));
            }
            default ->
                ofSettings.problem(
                        "The address of the store has no known scheme",
                        "Begin it with one such as jdbc:, redis://, etcd:// or zk://");
        }
    }

    private void start(ConfiguredStore store, String uri, Function<Checklist, Checklist.Check> checks) {
        Checklist list = list(store.part(), new StoreUse(store.part(), uri, "").address());
        running.put(threads.start("coordctl-doctor", () -> list.connect(checks.apply(list))), list);
    }

    private void awaitAll() throws InterruptedException {
        Duration limit = timeout.multipliedBy(MAX_TIMEOUTS);
        long deadline = System.nanoTime() + limit.toNanos();
        try {
            for (Map.Entry<Thread, Checklist> each : running.entrySet()) {
                TimeUnit.NANOSECONDS.timedJoin(each.getKey(), deadline - System.nanoTime());
                if (each.getKey().isAlive()) {
                    each.getValue().unanswered("The checks did not end within " + limit.toSeconds() + " s");
                }
            }
        } finally {
            running.keySet().forEach(Thread::interrupt);
            running.clear();
        }
    }

    private static List<Finding> merged(List<Checklist> lists) {
        Map<Finding, Set<String>> parts = new LinkedHashMap<>();
        lists.stream()
                .flatMap(list -> list.findings().stream())
                .forEach(each -> parts.computeIfAbsent(each.of(List.of()), any -> new LinkedHashSet<>())
                        .addAll(each.parts()));
        List<String> stores =
                parts.keySet().stream().map(Finding::store).distinct().toList();
        return parts.entrySet().stream()
                .map(each -> each.getKey().of(List.copyOf(each.getValue())))
                .sorted(Comparator.comparingInt(
                                (Finding each) -> each.store().equals(SETTINGS) ? -1 : stores.indexOf(each.store()))
                        .thenComparing(Finding::level))
                .toList();
    }
}
