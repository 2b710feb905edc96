package io.coordkit.ctl.doctor;

import io.coordkit.config.Settings;
import io.coordkit.ctl.doctor.ConfiguredStore.Use;
import io.coordkit.ctl.settings.ApplicationSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds the stores in the settings of an application. */
final class StoreFinder {
    /** As the IDs read several databases: a parameter of a URL may contain blanks too. */
    static final String BETWEEN_URLS = "(?<!\\s)\\s++(?=jdbc:|-(\\s|$))";

    private final ApplicationSettings application;

    StoreFinder(ApplicationSettings application) {
        this.application = application;
    }

    /** The names of all components that have settings, such as {@code locks} and {@code ids.order}. */
    List<String> parts() {
        return Stream.of(
                        Stream.of("locks"),
                        application.names("ids").stream().map(tag -> "ids." + tag),
                        Stream.of("tcc", "two-phase"),
                        application.names("two-phase.databases").stream().map(name -> "two-phase.databases." + name),
                        Stream.of("participants", "sagas", "outbox"))
                .flatMap(names -> names)
                .filter(application::has)
                .toList();
    }

    /** @throws io.coordkit.ConfigurationException if a setting of the component is missing, or cannot be resolved */
    List<ConfiguredStore> of(String part) {
        Settings settings = application.part(part);
        if (part.startsWith("two-phase.databases.")) {
            Settings shared = application.part("two-phase");
            return List.of(store(part, Use.XA, inheriting(settings, shared, "schema", "one-phase"), "jdbc-url"));
        }
        return switch (part) {
            case "locks" -> List.of(store(part, Use.LOCKS, settings, "uri"));
            case "tcc", "two-phase" -> List.of(store(part, Use.LOG, settings, "log", "jdbc-url"));
            case "sagas" -> List.of(store(part, Use.SAGAS, settings, "database"));
            case "outbox" -> List.of(store(part, Use.OUTBOX, settings, "database"));
            case "participants" -> participants();
            default -> ids(part, settings);
        };
    }

    private List<ConfiguredStore> ids(String part, Settings settings) {
        settings.requireText("type");
        if (settings.choice("type", List.of("segment", "snowflake"), type -> type)
                .orElseThrow()
                .equals("snowflake")) {
            return application.names(part).contains("worker")
                    ? List.of()
                    : List.of(store(part, Use.WORKERS, settings, "worker-store"));
        }
        return ranges(part, settings, store(part, Use.RANGES, settings, "store", "jdbc-url"));
    }

    private List<ConfiguredStore> ranges(String part, Settings settings, ConfiguredStore first) {
        List<ConfiguredStore> all = new ArrayList<>();
        for (String uri : first.uri().split(BETWEEN_URLS, -1)) {
            if (!uri.equals("-")) {
                all.add(new ConfiguredStore(first.part(), Use.RANGES, uri, first.settings(), first.isPooled()));
            }
        }
        if (first.uri().regionMatches(true, 0, "redis", 0, 5)) {
            ConfiguredStore floor = store(part, Use.RANGES, settings, "floor");
            Settings own = inheriting(settings.below("floor"), settings, "schema", "key-prefix");
            all.addAll(ranges(
                    part + ".floor",
                    own,
                    new ConfiguredStore(part + ".floor", Use.RANGES, floor.uri(), own, floor.isPooled())));
        }
        return all;
    }

    /** Participants work in the application's own database. */
    private List<ConfiguredStore> participants() {
        return List.of(store("participants", Use.PARTICIPANTS, application.onOwnDatabase("participants"), "jdbc-url"));
    }

    /** @param keys the setting with the address, and its other names */
    private ConfiguredStore store(String part, Use use, Settings settings, String... keys) {
        String key = Stream.of(keys)
                .filter(each -> settings.text(each).isPresent())
                .findFirst()
                .orElse(keys[0]);
        boolean isPooled = use == Use.PARTICIPANTS
                || application
                        .property("coordkit." + part + "." + key)
                        .filter(address -> address.matches("app:(database|dataSource)"))
                        .isPresent();
        return new ConfiguredStore(part, use, settings.requireText(key), settings, isPooled);
    }

    private static Settings inheriting(Settings own, Settings parent, String... keys) {
        Map<String, String> defaults = new HashMap<>();
        for (String key : keys) {
            parent.text(key).ifPresent(value -> defaults.put(key, value));
        }
        return own.withDefaults(defaults);
    }
}
