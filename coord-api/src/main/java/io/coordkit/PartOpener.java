package io.coordkit;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.SpellingSuggestion;
import io.coordkit.id.IdGenerator;
import io.coordkit.id.IdGeneratorProvider;
import io.coordkit.internal.KeyPrefix;
import io.coordkit.internal.ModuleVersions;
import io.coordkit.internal.ServiceFiles;
import io.coordkit.internal.Stores;
import io.coordkit.internal.WorkGate;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import io.coordkit.observe.CoordObserver;
import io.coordkit.outbox.Outbox;
import io.coordkit.outbox.spi.OutboxProvider;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.spi.SagaProvider;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.spi.TccProvider;
import io.coordkit.txn.spi.TwoPhaseProvider;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the locks, id generators and transaction coordinators that the settings of a {@link Coordkit} describe. */
final class PartOpener {
    private static final Logger log = LoggerFactory.getLogger(PartOpener.class);

    private PartOpener() {}

    static void open(Settings settings, CoordObserver observer, Coordkit.Builder builder, Stores stores) {
        settings.refuseNamesOtherThan(
                Set.of("locks", "ids", "tcc", "two-phase", "outbox", "sagas", "schema", "key-prefix"));
        Map<String, String> shared = shared(settings);
        Settings ids = settings.below("ids");
        Map<String, IdGeneratorProvider> providers = new TreeMap<>();
        for (String tag : ids.names()) {
            providers.put(tag, generatorProvider(tag, ids.below(tag).requireText("type")));
        }

        Settings lockSettings = settings.below("locks").withDefaults(shared);
        if (!lockSettings.names().isEmpty()) {
            LockClient locks = stores.part("locks")
                    .open(() -> Locks.open(lockSettings.requireText("uri"), lockSettings, observer));
            builder.opened.push(locks);
            builder.locks(locks);
            lockSettings.refuseUnread();
        }

        List<IdGenerator> generators = new ArrayList<>();
        providers.forEach((tag, provider) -> {
            Settings own = ids.below(tag).withDefaults(shared);
            own.requireText("type");
            IdGenerator generator = stores.part("ids." + tag).open(() -> provider.begin(tag, own, observer));
            builder.opened.push(generator);
            builder.ids(generator);
            generators.add(generator);
            own.refuseUnread();
        });
        ids.refuseUnread();

        // The steps of transactions may send messages, so the outbox is opened before them and closed after them.
        Settings outboxSettings = settings.below("outbox").withDefaults(shared);
        if (!outboxSettings.names().isEmpty()) {
            OutboxProvider provider = ServiceLoader.load(OutboxProvider.class)
                    .findFirst()
                    .orElseThrow(() -> ServiceFiles.notFound(
                            OutboxProvider.class,
                            "No outbox module is on the class path; " + ModuleVersions.add("txn-outbox")));
            Outbox outbox = stores.part("outbox").open(() -> provider.open(outboxSettings, observer));
            builder.opened.push(outbox);
            builder.outbox(outbox);
            outboxSettings.refuseUnread();
        }

        Settings tccSettings = settings.below("tcc").withDefaults(shared);
        if (!tccSettings.names().isEmpty()) {
            TccProvider provider = ServiceLoader.load(TccProvider.class)
                    .findFirst()
                    .orElseThrow(() -> ServiceFiles.notFound(
                            TccProvider.class, "No TCC module is on the class path; " + ModuleVersions.add("txn-tcc")));
            Tcc tcc = stores.part("tcc").open(() -> provider.open(tccSettings, observer));
            builder.opened.push(tcc);
            builder.tcc(tcc);
            tccSettings.refuseUnread();
        }

        Settings twoPhaseSettings = settings.below("two-phase").withDefaults(shared);
        if (!twoPhaseSettings.names().isEmpty()) {
            TwoPhaseProvider provider = ServiceLoader.load(TwoPhaseProvider.class)
                    .findFirst()
                    .orElseThrow(() -> ServiceFiles.notFound(
                            TwoPhaseProvider.class,
                            "No two-phase commit module is on the class path; " + ModuleVersions.add("txn-2pc")));
            TwoPhase twoPhase = stores.part("two-phase").open(() -> provider.open(twoPhaseSettings, observer));
            builder.opened.push(twoPhase);
            builder.twoPhase(twoPhase);
            twoPhaseSettings.refuseUnread();
        }

        // The steps of sagas may use all other parts, so the sagas are closed first.
        Settings sagaSettings = settings.below("sagas").withDefaults(shared);
        if (!sagaSettings.names().isEmpty()) {
            SagaProvider provider = ServiceLoader.load(SagaProvider.class)
                    .findFirst()
                    .orElseThrow(() -> ServiceFiles.notFound(
                            SagaProvider.class,
                            "No saga module is on the class path; " + ModuleVersions.add("txn-saga")));
            Sagas sagas = stores.part("sagas").open(() -> provider.open(sagaSettings, observer));
            builder.opened.push(sagas);
            builder.sagas(sagas);
            sagaSettings.refuseUnread();
        }

        // All generators have started, and get ready in parallel. So waiting for them one after the other takes only as
        // long as the slowest one needs.
        generators.forEach(IdGenerator::awaitReady);
    }

    /** Returns the defaults that all parts get. */
    static Map<String, String> shared(Settings settings) {
        Map<String, String> shared = new HashMap<>();
        settings.text("schema").ifPresent(schema -> shared.putAll(Map.of("schema", schema, "worker-schema", schema)));
        KeyPrefix.of(settings, "")
                .name()
                .ifPresent(prefix -> shared.putAll(Map.of("key-prefix", prefix, "worker-key-prefix", prefix)));
        return shared;
    }

    private static IdGeneratorProvider generatorProvider(String tag, String type) {
        Set<String> known = new TreeSet<>(Set.of("segment", "snowflake"));
        for (IdGeneratorProvider provider : ServiceLoader.load(IdGeneratorProvider.class)) {
            if (SpellingSuggestion.plain(provider.type()).equals(SpellingSuggestion.plain(type))) {
                return provider;
            }
            known.add(provider.type());
        }
        String key = "coordkit.ids." + tag + ".type";
        if (known.contains(SpellingSuggestion.plain(type))) {
            throw ServiceFiles.notFound(
                    IdGeneratorProvider.class,
                    "Ids '" + tag + "' have the type '" + type + "' (" + key
                            + "), but its module is not on the class path; "
                            + ModuleVersions.add("id-" + SpellingSuggestion.plain(type)));
        }
        throw new ConfigurationException(key + " must be one of " + String.join(", ", known) + ", was '" + type + "'"
                + SpellingSuggestion.hint(type, known));
    }

    /** Ends the work of all objects together. Then closes them, the last opened one first, and empties the list. */
    static void closeAll(Deque<AutoCloseable> opened) {
        WorkGate.close(WorkGate.of(opened), WorkGate.GRACE);
        for (AutoCloseable part = opened.poll(); part != null; part = opened.poll()) {
            try {
                part.close();
            } catch (Exception e) {
                if (e instanceof InterruptedException) {
                    Thread.currentThread().interrupt();
                }
                log.warn("Could not close {}. Its connections or threads may stay open", part, e);
            }
        }
    }
}
