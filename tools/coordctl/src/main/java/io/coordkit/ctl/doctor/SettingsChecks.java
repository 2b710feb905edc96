package io.coordkit.ctl.doctor;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.ParticipantSetting;
import io.coordkit.config.internal.SagaSetting;
import io.coordkit.config.internal.TccSetting;
import io.coordkit.ctl.doctor.ConfiguredStore.Use;
import io.coordkit.ctl.settings.ApplicationSettings;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.txn.internal.NamedLogs;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks the settings of one component, without a connection. */
final class SettingsChecks {
    private static final String POOL = "spring.datasource.";
    private static final List<String> POOL_SIZES =
            List.of("hikari.maximum-pool-size", "tomcat.max-active", "dbcp2.max-total", "druid.max-active");
    private static final int POOL_FOR_LOCKS = 3;
    private static final int POOL_FOR_RESERVED = 7;
    private static final int HIKARI_POOL = 10;

    private final ApplicationSettings application;
    private final Checklist list;

    SettingsChecks(ApplicationSettings application, Checklist list) {
        this.application = application;
        this.list = list;
    }

    void all(String part, List<ConfiguredStore> stores) {
        Settings settings = application.part(part);
        if (part.startsWith("ids.") && stores.isEmpty()) {
            list.check(
                    "worker",
                    "",
                    () -> list.warn(
                            "With a fixed worker number, ids can repeat if the clock is set back before a restart",
                            "Set worker-store instead of worker, or let NTP correct the clock only gradually"));
        }
        for (ConfiguredStore store : stores) {
            if (store.use() == Use.LOG) {
                coordinator(part, settings);
            }
            if (store.isPooled()) {
                pool(store);
            }
            if (store.isPooled() && store.use() == Use.SAGAS) {
                sagaThreads(settings);
            }
            Optional<Duration> unit = Dialect.timeoutUnitOf(store.uri());
            if (unit.isPresent()) {
                list.check(
                        "timeouts",
                        "Connections to the database have time limits",
                        () -> Stream.of("connectTimeout", "socketTimeout")
                                .forEach(name -> timeout(store, name, unit.get())));
            }
        }

        if (part.equals("participants") && application.has("tcc")) {
            list.check("retention", "Participants remember longer than the log", () -> {
                Duration ofLog = TccSetting.RETENTION.get(application.part("tcc"));
                if (ParticipantSetting.RETENTION.get(settings).compareTo(ofLog) <= 0) {
                    list.problem(
                            "Participants forget a transaction before the log does, so a repeated call could run twice",
                            "Set coordkit.participants.retention above coordkit.tcc.retention");
                }
            });
        }
    }

    private void coordinator(String part, Settings settings) {
        list.check("name", "The coordinator has a name. No other running one may have it", () -> {
            if (!application.names(part).contains("name")) {
                list.warn(
                        "The coordinator's name is random, so after a restart its transactions wait for the end of its lease",
                        "Set " + settings.fullKey("name")
                                + " to a name that differs for each process, and stays the same after its restart,"
                                + " such as the name of its pod");
            }
        });
        list.check("home", "The log has a name", () -> {
            if (TccSetting.HOME.get(settings).equals(NamedLogs.UNNAMED)) {
                list.warn(
                        "The log has the default name, so participants cannot tell it from another log",
                        "Set "
                                + (application.has(part + ".participants") && part.equals("two-phase")
                                        ? settings.fullKey("home")
                                        : "coordkit.name")
                                + ". For a log that is in use, see docs/production/service-names.md");
            }
        });
    }

    /** All these pools have at least 8 connections by default. */
    private void pool(ConfiguredStore store) {
        list.check("pool", "The application's pool has room for spare connections", () -> {
            for (String key : POOL_SIZES) {
                int size = application
                        .property(POOL + key)
                        .map(Integer::parseInt)
                        .filter(number -> number > 0)
                        .orElse(POOL_FOR_RESERVED);
                String remedy = "Set " + POOL + key + " to " + POOL_FOR_RESERVED + " or more";
                if (size < POOL_FOR_LOCKS && store.use() == Use.LOCKS) {
                    list.problem("Locks need a pool of " + POOL_FOR_LOCKS + " connections, but it has " + size, remedy);
                } else if (size < POOL_FOR_RESERVED) {
                    list.warn(
                            "A pool of " + size
                                    + " has no room for all spare connections. Threads that hold a connection while they wait for Coordkit can block each other",
                            remedy);
                }
            }
        });
    }

    /** If no size is set, the pool is taken to be HikariCP, as in Spring Boot. */
    private void sagaThreads(Settings settings) {
        list.check("threads", "Local steps leave connections of the pool to the application", () -> {
            int size = POOL_SIZES.stream()
                    .flatMap(key -> application.property(POOL + key).stream())
                    .map(Integer::parseInt)
                    .findFirst()
                    .orElse(HIKARI_POOL);
            if (size > 0 && SagaSetting.THREADS.find(settings).orElse(0) >= size) {
                list.warn(
                        "Local steps of sagas can take all " + size + " connections of the pool",
                        "Set " + settings.fullKey("threads") + " below the size of the pool");
            }
        });
    }

    /** Coordkit adds both limits to a URL that it opens itself. */
    private void timeout(ConfiguredStore store, String name, Duration unit) {
        boolean inSeconds = unit.toSeconds() == 1;
        String remedy =
                "Set " + (inSeconds ? "connectTimeout=5&socketTimeout=30" : "connectTimeout=5000&socketTimeout=30000")
                        + " in the URL";
        Matcher inUrl = Pattern.compile("[?&]" + name + "=(\\d+)").matcher(store.uri());
        Optional<Long> value = (inUrl.find()
                        ? Optional.of(inUrl.group(1))
                        : application
                                .property(POOL + "hikari.data-source-properties." + name)
                                .filter(any -> store.isPooled()))
                .map(Long::parseLong);
        if (value.map(number -> number == 0).orElse(store.isPooled())) {
            list.warn("Without " + name + ", a server that does not answer can block threads for ever", remedy);
        } else if (value.filter(number -> inSeconds == (number >= 1_000)).isPresent()) {
            list.warn(
                    name + " is " + value.orElseThrow() + ", but this driver counts in "
                            + (inSeconds ? "seconds" : "milliseconds"),
                    remedy);
        }
    }
}
