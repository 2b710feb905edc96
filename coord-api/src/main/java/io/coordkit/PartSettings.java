package io.coordkit;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.SpellingSuggestion;
import io.coordkit.internal.HiddenClients;
import io.coordkit.internal.SharedSecrets;
import io.coordkit.internal.Stores;
import io.coordkit.txn.internal.RemoteServices;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Turns the declarations of a {@link CoordkitSetup} into the settings from which {@link Coordkit#open} opens one part.
 * Where the user has named no store, they name the application's database. Immutable.
 */
final class PartSettings {
    static final String DATABASE = "app:database";
    private static final Set<String> FOR_ALL_PARTS = Set.of("schema", "key-prefix");
    private static final List<String> PARTS =
            List.of("locks", "ids", "tcc", "two-phase", "outbox", "sagas", "participants");

    private final SetupDeclarations declared;
    private final Map<String, Object> given;
    private final Map<String, Object> clients;

    PartSettings(SetupDeclarations declared, Stores stores) {
        this.declared = declared;
        given = declared.config.values();
        clients = new HashMap<>(declared.config.clients());
        Object other = clients.put("database", declared.database);
        if (other != null && !other.equals(declared.database)) {
            throw new ConfigurationException(
                    "A client has the name 'database', but that is the data source of Coordkit.on. Rename the client");
        }
        clients.put(Stores.CLIENT, stores);
    }

    /** Refuses the keys that belong to no part. Each part refuses its own unknown keys. */
    void refuseUnknownParts() {
        Map<String, Object> others = new TreeMap<>(given);
        others.keySet().removeIf(key -> PARTS.stream().anyMatch(part -> key.startsWith(part + ".")));
        Coordkit.open(new CoordkitConfig(others, Map.of())).close();
    }

    /** Whether the user has set something below this beginning of a key, such as {@code locks}. */
    boolean isSet(String part) {
        return !all().below(part).names().isEmpty();
    }

    Set<String> tags() {
        return all().below("ids").names();
    }

    /** The name of the service's own transaction log. */
    String home() {
        Optional<String> set = all().text("tcc.home");
        if (declared.name != null && set.isPresent() && !set.get().equals(declared.name)) {
            throw new ConfigurationException("The name is '" + declared.name + "', but coordkit.tcc.home is '"
                    + set.get() + "'. Both name the transaction log, so remove one of them");
        }
        return declared.name == null ? set.orElse("default") : declared.name;
    }

    /** Returns the settings below {@code coordkit.participants}. */
    Settings participants() {
        Settings participants = all().below("participants");
        participants.refuseNamesOtherThan(Set.of("threads", "reservation-ttl", "retention", "schema", "logs"));
        return participants.withDefaults(PartOpener.shared(all()));
    }

    /** Returns the settings of each log that served participants ask, by its name. */
    Map<String, Settings> askedLogs() {
        Settings set = participants().below("logs");
        Map<String, Settings> logs = new TreeMap<>();
        set.names().forEach(name -> logs.put(name, set.below(name)));
        declared.asked.forEach((name, remote) -> {
            Settings log = logs.getOrDefault(name, new Settings(set.fullKey(name + "."), Map.of()));
            for (String key : List.of("url", "secret")) {
                refuseIfSet("participants.logs." + name + "." + key);
            }
            log = log.withDefaults(Map.of("url", remote.url()));
            SharedSecrets secrets = remote.secrets();
            logs.put(name, secrets.isEmpty() ? log : log.withDefaults(Map.of("secret", secrets.sent())));
        });
        return logs;
    }

    CoordkitConfig locks() {
        return new Part("locks").onDatabase("uri").config();
    }

    CoordkitConfig ids(String tag) {
        Part ids = new Part("ids." + SetupDeclarations.partOfAKey("tag", tag));
        Settings own = all().below("ids").below(tag);
        ids.values.putIfAbsent(ids.start + "type", "segment");
        return switch (SpellingSuggestion.plain(own.text("type").orElse("segment"))) {
            case "snowflake" -> ids.onDatabase("worker-store", "worker").config();
            case "segment" -> (isRedis(own) ? ids.onDatabase("floor") : ids.onDatabase("store", "jdbc-url")).config();
            default -> ids.config();
        };
    }

    /** Redis can lose data, so it needs a durable store below it. */
    private static boolean isRedis(Settings ids) {
        String store = ids.text("store").orElse("");
        return ids.client(store)
                .map(client ->
                        client.getClass().getName().toLowerCase(Locale.ROOT).contains("redis"))
                .orElseGet(() -> store.toLowerCase(Locale.ROOT).startsWith("redis"));
    }

    CoordkitConfig outbox() {
        return new Part("outbox")
                .onDatabase("database")
                .withServices("destinations", Map.of(), declared.remoteDestinations)
                .config();
    }

    CoordkitConfig sagas(Map<String, ?> own) {
        Map<String, SetupDeclarations.Remote> remotes = new TreeMap<>(declared.remotes);
        remotes.keySet().removeIf(name -> !declared.isCalledBySaga(name));
        return new Part("sagas")
                .onDatabase("database")
                .withServices("participants", own, remotes)
                .config();
    }

    CoordkitConfig tcc(Map<String, ?> own) {
        Part tcc = new Part("tcc").onDatabase("log", "jdbc-url").withServices("participants", own, remotesOfTcc());
        tcc.values.put("tcc.home", home());
        tcc.objects.put(HiddenClients.SERVICE, home());
        return tcc.config();
    }

    Map<String, SetupDeclarations.Remote> remotesOfTcc() {
        Map<String, SetupDeclarations.Remote> remotes = new TreeMap<>(declared.remotes);
        remotes.keySet().removeIf(declared::isCalledBySaga);
        return remotes;
    }

    CoordkitConfig twoPhase() {
        return new Part("two-phase").onDatabase("log", "jdbc-url").config();
    }

    private Settings all() {
        return new CoordkitConfig(given, clients).settings();
    }

    private void refuseIfSet(String key) {
        if (given.containsKey(key)) {
            throw new ConfigurationException(
                    CoordkitConfig.PREFIX + key + " is set, but the code declares that too. Remove one of them");
        }
    }

    /** The settings of one part, while they are put together. */
    private final class Part {
        private final String start;
        private final Map<String, Object> values = new TreeMap<>(given);
        private final Map<String, Object> objects = new HashMap<>(clients);

        Part(String name) {
            start = name + ".";
            values.keySet().removeIf(key -> !key.startsWith(start) && !FOR_ALL_PARTS.contains(key));
        }

        /** A key with a blank value counts as set. The part then refuses it, so a missing variable moves nothing. */
        Part onDatabase(String key, String... alternatives) {
            if (Stream.of(alternatives).noneMatch(other -> values.containsKey(start + other))) {
                values.putIfAbsent(start + key, DATABASE);
            }
            return this;
        }

        Part withServices(String kind, Map<String, ?> own, Map<String, SetupDeclarations.Remote> remotes) {
            Map<String, String> addresses = new TreeMap<>();
            own.forEach((name, endpoint) -> {
                String client = "participant-" + addresses.size(); // a participant's name may contain any character
                objects.put(client, endpoint);
                addresses.put(name, "app:" + client);
            });
            Map<String, SharedSecrets> secrets = new TreeMap<>();
            remotes.forEach((name, remote) -> {
                addresses.put(name, remote.url());
                secrets.put(name, remote.secrets());
            });
            objects.put(RemoteServices.SECRETS, new RemoteServices.Secrets(secrets));
            addresses.forEach((name, address) -> {
                refuseIfSet(start + kind + "." + name);
                values.put(start + kind + "." + name, address);
            });
            return this;
        }

        CoordkitConfig config() {
            return new CoordkitConfig(values, objects);
        }
    }
}
