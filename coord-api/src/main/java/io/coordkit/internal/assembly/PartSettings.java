package io.coordkit.internal.assembly;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.CommonSetting;
import io.coordkit.config.internal.IdKeys;
import io.coordkit.config.internal.KeyPrefix;
import io.coordkit.config.internal.ParticipantSetting;
import io.coordkit.config.internal.SegmentSetting;
import io.coordkit.config.internal.SpellingSuggestion;
import io.coordkit.config.internal.TccSetting;
import io.coordkit.id.internal.IdView;
import io.coordkit.internal.logging.LogText;
import io.coordkit.txn.internal.NamedLogs;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Gives each component of a service its settings, with the defaults that follow from the rest of the description. */
public record PartSettings(ServiceDescription service, KitRuntime runtime, PartContext.Purpose purpose) {
    static final String DATABASE = "app:database";

    private static final String IDS = "ids.";

    private static final List<String> PARTS =
            List.of("locks", "ids", "tcc", "two-phase", "outbox", "sagas", "participants");

    /** Starts a new {@link KitRuntime}. So open all components of a service through one such object. */
    public PartSettings(ServiceDescription service) {
        this(service, new KitRuntime(service.stores), PartContext.Purpose.RUN);
    }

    PartSettings forPurpose(PartContext.Purpose other) {
        return new PartSettings(service, runtime, other);
    }

    /** Returns a context that belongs to no component yet. */
    public PartContext context() {
        return context("");
    }

    /** Returns the context of a component such as {@code locks} or {@code ids.order}. */
    PartContext context(String part) {
        return new PartContext(this, part);
    }

    /**
     * Rejects the keys that belong to no component, and wrong values for all components. Each component checks its own
     * keys.
     */
    public void refuseUnknownParts() {
        Settings all = all();
        Set<String> names = new HashSet<>(PARTS);
        CommonSetting.TABLE.rows().values().forEach(setting -> {
            names.add(setting.name());
            setting.find(all);
        });
        all.refuseNamesOtherThan(names);
        PARTS.forEach(all::below);
        shared(all);
        serviceName(all);
        all.refuseUnread();
        all.below("participants").refuseNamesOtherThan(ParticipantSetting.TABLE.names());

        refuseDots(all.below("two-phase.databases"));
    }

    /** Otherwise {@code shop.eu.jdbc-url} would cause a complaint that {@code shop.jdbc-url} is missing. */
    private static void refuseDots(Settings databases) {
        Set<String> keys = databases.keys();
        for (String key : keys) {
            String[] words = key.split("\\.", -1);
            if (words.length > 2 && !keys.contains(words[0] + ".jdbc-url")) {
                throw new ConfigurationException("Unknown setting " + databases.fullKey(key)
                        + ". The name of a database cannot have a dot here. Use a hyphen");
            }
        }
    }

    /** Whether the user has set something below this beginning of a key, such as {@code locks}. */
    boolean isSet(String start) {
        return !all().below(start).names().isEmpty();
    }

    /** The starter finds tags itself, because Spring can mark the end of a name. */
    Set<String> tags() {
        Settings ids = all().below("ids");
        Set<String> keys = ids.keys();
        for (String key : keys) {
            String tag = IdKeys.tagOf(key, keys);
            String[] words = key.substring(tag.length()).split("\\.", -1);
            if (words.length == 1) {
                throw new ConfigurationException("The setting " + LogText.excerpt(ids.fullKey(key))
                        + " names no sequence. Each sequence has its own settings, such as coordkit.ids.order.table");
            }
            if (words.length > 2 && !words[1].equals(SegmentSetting.FLOOR.name()) && !keys.contains(tag + ".type")) {
                throw new ConfigurationException("Unknown setting " + ids.fullKey(key)
                        + ". If the sequence's name has a dot, also set "
                        + ids.fullKey(key.replaceFirst("(\\.floor)?\\.[^.]*$", ".type")));
            }
        }
        return IdKeys.tags(keys);
    }

    /** For a sequence without settings: returns a configured one whose name is another spelling of its own. */
    public Optional<String> tagMeantBy(String tag) {
        Set<String> configured = IdKeys.tags(all().below("ids").keys());
        return configured.contains(tag)
                ? Optional.empty()
                : configured.stream()
                        .filter(known -> SpellingSuggestion.isSameWord(tag, known))
                        .findFirst();
    }

    /** Empty for a service without a name. */
    public Optional<String> serviceName() {
        return serviceName(all());
    }

    private Optional<String> serviceName(Settings all) {
        Optional<String> set = CommonSetting.NAME.find(all);
        if (service.name != null && set.isPresent() && !set.get().equals(service.name)) {
            throw new ConfigurationException(
                    "The name is '" + service.name + "', but coordkit.name is '" + set.get() + "'. Remove one of them");
        }
        return Optional.ofNullable(service.name).or(() -> set).filter(name -> !name.equals(NamedLogs.UNNAMED));
    }

    /** Returns the name by which participants know the log of {@code tcc} or {@code two-phase}. */
    public String home(String part) {
        Optional<String> set = all().text(part + ".home");
        Optional<String> name = serviceName();
        if (part.equals("two-phase")) {
            // Participants in the settings know the log as "default", and would reject another name.
            return set.or(() -> name.filter(any -> !isSet("two-phase.participants")))
                    .orElse(NamedLogs.UNNAMED);
        }
        if (name.isPresent() && set.isPresent() && !set.equals(name)) {
            throw new ConfigurationException("The name is '" + name.get() + "', but coordkit.tcc.home is '" + set.get()
                    + "'. Both name the transaction log, so remove one of them");
        }
        return set.or(() -> name).orElse(NamedLogs.UNNAMED);
    }

    /**
     * Returns the service to which the log of {@code tcc} or {@code two-phase} must belong. Empty if the settings may share
     * that log on purpose. With {@code Coordkit.on}, nobody has chosen the log, so a service without a name is checked too.
     */
    public Optional<String> ownerOfLog(String part) {
        boolean onlyTccIsNamed = serviceName().isEmpty() && !home("tcc").equals(NamedLogs.UNNAMED);
        if (part.equals("two-phase")
                && (onlyTccIsNamed || all().text("two-phase.home").isPresent())) {
            return Optional.empty();
        }
        return service.database == null ? serviceName() : Optional.of(home("tcc"));
    }

    /** Returns the settings below a name such as {@code locks}, {@code ids.order} or {@code participants}. */
    public Settings of(String part) {
        Settings all = all();
        Settings named = part.startsWith(IDS) ? ofSequence(part) : all;
        Settings own = named.below(part);
        Map<String, String> defaults = shared(all);
        if (part.equals("tcc") || part.equals("two-phase")) {
            defaults.put("home", home(part));
        }
        if (part.equals("participants")) {
            TccSetting.RETENTION
                    .find(all.below("tcc"))
                    .flatMap(ParticipantSetting::retentionAbove)
                    .ifPresent(longer -> defaults.put("retention", longer.toString()));
        }
        if (service.database != null) {
            if (part.startsWith(IDS)) {
                addDefault(defaults, part, List.of("type"), IdView.SEGMENT);
            }
            addDefault(defaults, part, keysOfStore(part, named.below(part)), DATABASE);
        }
        return own.withDefaults(defaults);
    }

    /** Leaves out the keys of other sequences, such as those of {@code shop.order} for {@code shop}. */
    private Settings ofSequence(String part) {
        Map<String, Object> values = new TreeMap<>();
        service.values.forEach((key, value) -> {
            if (key.startsWith(part + ".")) {
                values.put(key, value);
            }
        });
        Set<String> keys =
                values.keySet().stream().map(key -> key.substring(IDS.length())).collect(Collectors.toSet());
        values.keySet()
                .removeIf(key -> IDS.length()
                                + IdKeys.tagOf(key.substring(IDS.length()), keys)
                                        .length()
                        > part.length());
        return new Settings(ServiceDescription.PREFIX, values).withClients(service.clients);
    }

    /** A key with a blank value counts as set. The component then rejects it, so a missing variable moves nothing. */
    private void addDefault(Map<String, String> defaults, String part, List<String> keys, String value) {
        if (!keys.isEmpty() && keys.stream().noneMatch(key -> service.values.containsKey(part + "." + key))) {
            defaults.put(keys.get(0), value);
        }
    }

    /** Returns the key that names a component's durable store, followed by its alternatives. */
    private static List<String> keysOfStore(String part, Settings own) {
        return switch (part.startsWith(IDS)
                ? SpellingSuggestion.plain(CommonSetting.ID_TYPE.find(own).orElse(IdView.SEGMENT))
                : part) {
            case "locks" -> List.of("uri");
            case "tcc", "two-phase" -> List.of("log", "jdbc-url");
            case "outbox", "sagas" -> List.of("database");
            case "snowflake" -> List.of("worker-store", "worker");
            case "segment" -> isRedis(own) ? List.of("floor") : List.of("store", "jdbc-url");
            default -> List.of();
        };
    }

    /** Redis can lose data, so it needs a durable store below it. */
    private static boolean isRedis(Settings ids) {
        String store = SegmentSetting.STORE.find(ids).orElse("");
        return ids.client(store)
                .map(client ->
                        client.getClass().getName().toLowerCase(Locale.ROOT).contains("redis"))
                .orElseGet(() -> store.toLowerCase(Locale.ROOT).startsWith("redis"));
    }

    /** Returns the defaults that all components get. */
    private static Map<String, String> shared(Settings all) {
        Map<String, String> shared = new HashMap<>();
        CommonSetting.SCHEMA
                .find(all)
                .ifPresent(schema -> shared.putAll(Map.of("schema", schema, "worker-schema", schema)));
        KeyPrefix.of(all, "")
                .name()
                .ifPresent(prefix -> shared.putAll(Map.of("key-prefix", prefix, "worker-key-prefix", prefix)));
        return shared;
    }

    /** Returns the settings of each log that served participants ask, by its name. */
    public Map<String, Settings> askedLogs() {
        String start = "participants.logs.";
        Map<String, Map<String, Object>> values = new TreeMap<>();
        service.values.forEach((key, value) -> {
            if (key.startsWith(start)) {
                String[] nameAndKey = key.substring(start.length()).split("\\.(?=[^.]*$)", 2); // a name may have dots
                values.computeIfAbsent(nameAndKey[0], name -> new TreeMap<>())
                        .put(nameAndKey.length == 2 ? nameAndKey[1] : "", value);
            }
        });
        service.asked.forEach((name, remote) -> {
            refuseIfSet(start + name + ".url");
            refuseIfSet(start + name + ".secret");
            values.computeIfAbsent(name, absent -> new TreeMap<>())
                    .putAll(Map.of(
                            "url",
                            remote.url(),
                            "secret",
                            remote.secrets().isEmpty() ? "" : remote.secrets().sent()));
        });
        Map<String, Settings> logs = new TreeMap<>();
        values.forEach((name, log) -> logs.put(
                name, new Settings(ServiceDescription.PREFIX + start + name + ".", log).withClients(service.clients)));
        return logs;
    }

    Settings all() {
        return new Settings(ServiceDescription.PREFIX, service.values).withClients(service.clients);
    }

    /** Rejects the setting for something that the code declares. The key lacks {@code coordkit.}. */
    public void refuseIfSet(String key) {
        if (service.values.containsKey(key)) {
            throw new ConfigurationException(
                    ServiceDescription.PREFIX + key + " is set, but the code declares that too. Remove one of them");
        }
    }
}
