package io.coordkit.internal.assembly;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.CommonSetting;
import io.coordkit.config.internal.LockSetting;
import io.coordkit.config.internal.SpellingSuggestion;
import io.coordkit.id.IdGenerator;
import io.coordkit.id.IdGeneratorProvider;
import io.coordkit.id.IdTags;
import io.coordkit.id.internal.UsedIds;
import io.coordkit.internal.classpath.ModuleVersions;
import io.coordkit.internal.classpath.ServiceFiles;
import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.internal.engine.LockOpener;
import io.coordkit.observe.CoordObserver;
import io.coordkit.txn.ParticipantSteps;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens single components from the description of a service, for every way in. Thread-safe. */
public record PartOpener(PartSettings settings) {
    private static final Logger log = LoggerFactory.getLogger(PartOpener.class);

    /**
     * A component that has passed the first step of its {@link PartProvider}. Either start it, or close {@code opened}.
     */
    record Prepared(Supplier<? extends AutoCloseable> starter, Deque<Runnable> opened) {
        AutoCloseable start() {
            return PartProvider.orClose(opened, starter);
        }
    }

    /** Checks the settings as a start would, but writes nothing. */
    public static void check(ServiceDescription service) {
        PartOpener opener = new PartOpener(new PartSettings(service).forPurpose(PartContext.Purpose.CHECK));
        opener.settings.refuseUnknownParts();
        opener.described()
                .forEach(key -> PartProvider.closeAll(opener.prepare(key).opened()));
    }

    /**
     * Returns the components for which something is declared or set, in the order of their start. The coordinators come
     * last, because each one replaces a running coordinator of the same name.
     */
    List<PartKey<?>> described() {
        ServiceDescription service = settings.service();

        boolean hasParticipants = !service.remotes(false).isEmpty()
                || settings.runtime().endpoints.values().stream().anyMatch(BranchEndpoint.class::isInstance);

        Map<PartKey<?>, Boolean> declared = new LinkedHashMap<>();
        declared.put(PartKey.LOCKS, false);
        settings.tags().forEach(tag -> declared.put(PartKey.ids(tag), true));
        declared.put(PartKey.OUTBOX, !service.destinations.isEmpty() || !service.remoteDestinations.isEmpty());
        declared.put(PartKey.SAGAS, !service.sagas.isEmpty());
        declared.put(PartKey.TWO_PHASE, hasTwoPhase() || (hasParticipants && !hasTcc()));
        declared.put(PartKey.TCC, hasParticipants && hasTcc());
        declared.entrySet()
                .removeIf(part ->
                        !part.getValue() && !settings.isSet(part.getKey().name()));
        declared.keySet().forEach(this::provider); // a missing module is reported before any store is asked
        return List.copyOf(declared.keySet());
    }

    /** Returns the coordinators that answer questions for outcomes. One is enough if both would have the default log. */
    List<PartKey<? extends TxnService>> askedCoordinators() {
        if (!hasTcc()) {
            return List.of(PartKey.TWO_PHASE);
        }
        boolean mayDiffer = hasTwoPhase() || (settings.isSet("tcc") && isOnClassPath(TwoPhaseProvider.class));
        return mayDiffer ? List.of(PartKey.TCC, PartKey.TWO_PHASE) : List.of(PartKey.TCC);
    }

    private boolean hasTwoPhase() {
        return !settings.service().xaDatabases.isEmpty() || settings.isSet("two-phase");
    }

    /** False for an application that has only the module of two-phase commit. */
    private static boolean hasTcc() {
        return isOnClassPath(TccProvider.class) || !isOnClassPath(TwoPhaseProvider.class);
    }

    private static boolean isOnClassPath(Class<?> provider) {
        return ServiceLoader.load(provider).findFirst().isPresent();
    }

    /** Opens a component, and waits until it can be used. The caller closes it. */
    public <T extends AutoCloseable> T open(PartKey<T> key) {
        return awaitReady(key, begin(key));
    }

    /** Opens a component that may not be usable yet. Pass it to {@link #awaitReady}, or close it. */
    public AutoCloseable begin(PartKey<?> key) {
        return prepare(key).start();
    }

    /** Waits until a component can be used. If that fails, closes it. */
    public static <T extends AutoCloseable> T awaitReady(PartKey<T> key, AutoCloseable part) {
        try {
            if (part instanceof IdGenerator ids) {
                ids.awaitReady();
            }
            return key.type().cast(part);
        } catch (Throwable e) {
            close(part);
            throw e;
        }
    }

    /** Opens a participant with a guard. The caller closes it. */
    public <Q, R> AutoCloseable openParticipant(
            DataSource database,
            ParticipantType<Q, R> type,
            ParticipantSteps<Q, R> steps,
            Map<String, InquiryEndpoint> logs) {
        return ParticipantProvider.of(type.name(), steps)
                .openParticipant(
                        database,
                        type,
                        steps,
                        settings.of("participants"),
                        settings.context("participants").below(type.name()),
                        logs);
    }

    Prepared prepare(PartKey<?> key) {
        boolean mayHaveMoved = key.type() == IdGenerator.class && settings.service().database != null;
        if (mayHaveMoved) {
            IdTags.require(key.tag());
        }
        PartProvider<?> provider = provider(key);
        Settings own = settings.of(key.name());
        if (key.type() == IdGenerator.class) {
            CommonSetting.ID_TYPE.get(own);
        }
        Deque<Runnable> opened = new ConcurrentLinkedDeque<>();
        return PartProvider.orClose(opened, () -> {
            Supplier<? extends AutoCloseable> starter = provider.prepare(
                    own,
                    settings.context(key.name()),
                    settings.service().observer.guarded(),
                    opened);
            if (!(provider instanceof OutsideIds)) {
                own.refuseUnread();
            }
            long last = mayHaveMoved ? MovedIds.lastOnDatabase(key.tag(), settings) : 0;
            return new Prepared(() -> continuedAbove(last, starter.get()), opened);
        });
    }

    private static AutoCloseable continuedAbove(long last, AutoCloseable part) {
        if (part instanceof IdGenerator ids) {
            UsedIds.skip(ids, () -> last);
        }
        return part;
    }

    private PartProvider<?> provider(PartKey<?> key) {
        return switch (key.kind()) {
            case "locks" -> PartOpener::prepareLocks;
            case "outbox" -> provider(OutboxProvider.class, "outbox", "txn-outbox");
            case "sagas" -> provider(SagaProvider.class, "saga", "txn-saga");
            case "two-phase" -> provider(TwoPhaseProvider.class, "two-phase commit", "txn-2pc");
            case "tcc" -> provider(TccProvider.class, "TCC", "txn-tcc");
            default -> {
                IdGeneratorProvider found =
                        generatorProvider(key.tag(), CommonSetting.ID_TYPE.get(settings.of(key.name())));
                yield found instanceof PartProvider.OfIds ours
                        ? ours.forTag(key.tag())
                        : new OutsideIds(found, key.tag());
            }
        };
    }

    /** A lock client takes nothing until a lock is requested. */
    private static Supplier<LockClient> prepareLocks(
            Settings own, PartContext context, CoordObserver observer, Deque<Runnable> opened) {
        LockClient locks = LockSetting.URI.open(own, uri -> LockOpener.open(uri, own, context, observer));
        opened.push(locks::close);
        return () -> locks;
    }

    private static PartProvider<?> provider(Class<? extends PartProvider<?>> type, String what, String module) {
        return ServiceLoader.load(type)
                .findFirst()
                .orElseThrow(() -> ServiceFiles.notFound(
                        type, "No " + what + " module is on the class path; " + ModuleVersions.add(module)));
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
                    "Ids '" + tag + "' have the type '" + LogText.excerpt(type) + "' (" + key
                            + "), but its module is not on the class path; "
                            + ModuleVersions.add("id-" + SpellingSuggestion.plain(type)));
        }
        throw new ConfigurationException(key + " must be one of " + String.join(", ", known) + ", was '"
                + LogText.excerpt(type) + "'" + SpellingSuggestion.hint(type, known));
    }

    /** Only logs a failure, so that the caller also closes the other objects. */
    public static void close(AutoCloseable part) {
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
