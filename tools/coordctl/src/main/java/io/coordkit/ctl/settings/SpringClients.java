package io.coordkit.ctl.settings;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.sql.WrappedUrls;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Replaces an address such as {@code app:database} by the address, the account and the schema that Spring Boot gives to
 * that client. Rejects the client if it has a setting that is not among the {@link HarmlessKeys}.
 */
final class SpringClients {
    private static final String DATABASE = "spring.datasource.";
    private static final String HIKARI = DATABASE + "hikari.";
    private static final String CURRENT_SCHEMA = HIKARI + "data-source-properties.currentSchema";
    private static final String REDIS = "spring.data.redis.";

    private final ConfigSources sources;
    private final Set<String> ignored;
    private final Map<String, String> settings;
    private final String key;

    /** The prefix before {@code user} and {@code password} in the keys of this store. */
    private final String start;

    private SpringClients(ConfigSources sources, Set<String> ignored, Map<String, String> settings, String key) {
        this.sources = sources;
        this.ignored = ignored;
        this.settings = settings;
        this.key = key;
        String word = RelaxedKeys.lastWord(key);
        this.start = word.equals("floor")
                ? key + "."
                : key.substring(0, key.length() - word.length()) + (word.equals("worker-store") ? "worker-" : "");
    }

    /** Changes the settings. An account that they already have stays, so an operator can use another one. */
    static void replace(
            ConfigSources sources, Set<String> ignored, Map<String, String> settings, String key, String address) {
        SpringClients clients = new SpringClients(sources, ignored, settings, key);
        settings.put(
                key,
                switch (address) {
                    case "app:database", "app:dataSource" -> clients.database(address);
                    case "app:redis", "app:redisConnectionFactory" -> clients.redis(address);
                    default -> throw clients.unknown(address, "only the application knows the address of that bean");
                });
    }

    /** Returns the keys from which such an address gets its store; none for other texts. */
    static Stream<String> followed(String address) {
        return switch (address) {
            case "app:database", "app:dataSource" ->
                Stream.concat(
                        Stream.of(
                                        "url username password hikari.jdbc-url hikari.username hikari.password hikari.schema hikari.catalog"
                                                .split(" ", -1))
                                .map(DATABASE::concat),
                        Stream.of(CURRENT_SCHEMA));
            case "app:redis", "app:redisConnectionFactory" ->
                Stream.of(
                                "url host port database username password ssl.enabled sentinel.master sentinel.nodes cluster.nodes"
                                        .split(" ", -1))
                        .map(REDIS::concat);
            default -> Stream.empty();
        };
    }

    private String database(String address) {
        boolean isHikari = sources.get(DATABASE + "type")
                .map(type -> type.endsWith(".HikariDataSource"))
                .orElse(true);
        boolean hasSchema = hasSchema();
        refuseOthers(DATABASE, address, written -> {
            String name = below(DATABASE, written);
            return (!isHikari && name.startsWith("hikari"))
                    || HarmlessKeys.OF_DATABASE.matcher(name).matches()
                    || HarmlessKeys.OF_SESSIONS.matcher(name).matches();
        });
        String pool = isHikari ? HIKARI : DATABASE;
        String url = sources.get(isHikari ? HIKARI + "jdbc-url" : DATABASE + "url")
                .or(() -> sources.get(DATABASE + "url"))
                .orElseThrow(() -> unknown(address, DATABASE + "url is not set"));
        account(start, pool);
        account(start, DATABASE);
        if (hasSchema) {
            return url;
        }
        unlisted(
                        DATABASE,
                        written -> !HarmlessKeys.OF_SESSIONS
                                        .matcher(below(DATABASE, written))
                                        .matches()
                                || isCurrentSchema(written)
                                || HarmlessKeys.STATEMENT
                                        .matcher(sources.get(written).orElse(""))
                                        .matches())
                .ifPresent(written -> {
                    throw unknownSchema(written);
                });
        return isHikari ? withSchemaOfHikari(url) : url;
    }

    /** With a schema of its own, Coordkit does not use that of the pool. */
    private boolean hasSchema() {
        String ofParent = start.replaceFirst("floor\\.$", "");
        return Stream.of("coordkit.", start, ofParent)
                .anyMatch(each -> sources.get(each + "schema").isPresent());
    }

    /** The driver knows only this spelling. */
    private static boolean isCurrentSchema(String written) {
        return RelaxedKeys.uniform(written).equals(RelaxedKeys.uniform(CURRENT_SCHEMA))
                && written.matches(".*currentSchema]?");
    }

    private String withSchemaOfHikari(String url) {
        // The drivers of MySQL and MariaDB call a database a catalog, unless the URL says otherwise.
        String setting =
                HIKARI + (WrappedUrls.plain(url).matches("jdbc:(mysql|mysql\\+srv|mariadb):.*") ? "catalog" : "schema");
        if (url.matches("(?i).*(databaseTerm|useCatalogTerm)=SCHEMA.*")) {
            setting = HIKARI + "schema";
        }
        Optional<String> schema = sources.get(setting);
        boolean isPostgreSql = WrappedUrls.plain(url).startsWith("jdbc:postgresql:");
        if (schema.isEmpty()) {
            return sources.get(CURRENT_SCHEMA)
                    .filter(path -> isPostgreSql && !url.matches(".*[?&]currentSchema=.*")) // the URL wins
                    .map(path -> withSearchPath(url, path))
                    .orElse(url);
        }
        if (start.equals("coordkit.two-phase.")
                && settings.keySet().stream().anyMatch(each -> each.startsWith(start + "databases."))) {
            // The databases would inherit the setting schema, but they do not use this pool.
            if (!isPostgreSql) {
                throw unknownSchema(setting);
            }
            return withSearchPath(url, '"' + schema.get().replace("\"", "\"\"") + '"');
        }
        settings.put(start + "schema", schema.get());
        return url;
    }

    private static String withSearchPath(String url, String path) {
        return url + (url.contains("?") ? "&" : "?") + "currentSchema=" + URLEncoder.encode(path, UTF_8);
    }

    private ConfigurationException unknownSchema(String written) {
        return new ConfigurationException(written + " may change the schema of " + key + ", and coordctl cannot"
                + " follow it. The application logs its tables after 'Store of'. Add --set " + start
                + "schema=NAME with their schema");
    }

    private void refuseOthers(String client, String address, Predicate<String> isHarmless) {
        unlisted(client, isHarmless).ifPresent(written -> {
            throw new ConfigurationException(key + " is " + address + ", and coordctl cannot tell whether " + written
                    + " changes that store. If it does not, add --ignore '" + written + "'. Otherwise set " + override()
                    + " to the address that the application logs after 'Store of'" + restOf(address));
        });
    }

    /** Returns a key of a client, as it is written, that has a value and is neither harmless nor ignored. */
    private Optional<String> unlisted(String client, Predicate<String> isHarmless) {
        return sources.all().stream()
                .flatMap(source -> source.keys(client).stream())
                .filter(written -> ignored.stream()
                        .map(each -> below(client, each))
                        .noneMatch(each ->
                                !each.isEmpty() && below(client, written).startsWith(each)))
                .filter(written -> !isHarmless.test(written)
                        && sources.raw(written).filter(text -> !text.isBlank()).isPresent())
                .findFirst();
    }

    /** Returns the letters and digits of a key after the name of its client; empty if it has another beginning. */
    private static String below(String client, String written) {
        String uniform = RelaxedKeys.uniform(written);
        return uniform.startsWith(RelaxedKeys.uniform(client))
                ? uniform.substring(RelaxedKeys.uniform(client).length())
                : "";
    }

    private String redis(String address) {
        // With sentinels, a URL may still choose the database.
        boolean hasSentinels = sources.get(REDIS + "sentinel.master").isPresent();
        refuseOthers(
                REDIS,
                address,
                written -> HarmlessKeys.OF_REDIS.matcher(below(REDIS, written)).matches()
                        && !(hasSentinels && below(REDIS, written).equals("url")));
        refuseOthers("spring.redis.redisson.", address, written -> false);
        boolean isTls = sources.get(REDIS + "ssl.enabled")
                .map(text -> ApplicationSettings.flag(text).equals("true"))
                .orElseGet(() -> sources.get(REDIS + "ssl.bundle").isPresent());
        String scheme = isTls ? "rediss" : "redis";
        Optional<String> master = sources.get(REDIS + "sentinel.master");
        List<String> cluster = sources.list(REDIS + "cluster.nodes");
        Optional<String> url = sources.get(REDIS + "url");
        if (master.isEmpty() && cluster.isEmpty() && url.isPresent()) {
            return isTls ? url.get().replaceFirst("^redis:", "rediss:") : url.get();
        }
        account(start, REDIS);
        String database = "/" + sources.get(REDIS + "database").orElse("0");
        if (master.isPresent()) {
            account(start + "sentinel-", REDIS + "sentinel.");
            return scheme + "+sentinel://" + String.join(",", sources.list(REDIS + "sentinel.nodes")) + "/"
                    + URLEncoder.encode(master.get(), UTF_8) + database;
        }
        if (!cluster.isEmpty()) {
            return scheme + "+cluster://" + String.join(",", cluster);
        }
        Optional<String> host = sources.get(REDIS + "host");
        Optional<String> port = sources.get(REDIS + "port");
        if (host.isEmpty() && port.isEmpty()) {
            // Spring would take localhost, but coordctl often runs on another machine than the application.
            throw unknown(address, REDIS + "host is not set");
        }
        String name = host.map(text -> text.contains(":") && !text.startsWith("[") ? "[" + text + "]" : text)
                .orElse("localhost");
        return scheme + "://" + name + ":" + port.orElse("6379") + database;
    }

    private void account(String ours, String springs) {
        if (!settings.containsKey(ours + "user")) {
            sources.get(springs + "username").ifPresent(user -> settings.put(ours + "user", user));
        }
        if (!settings.containsKey(ours + "password") && !settings.containsKey(ours + "password-file")) {
            sources.get(springs + "password").ifPresent(password -> settings.put(ours + "password", password));
        }
    }

    /** With an address of its own, the store gets nothing from Spring's settings. */
    private String restOf(String address) {
        return address.startsWith("app:redis")
                ? ", with the account"
                : ", with the account. For a database, also add --set " + start
                        + "schema=NAME with the schema of the tables that the application logs";
    }

    /** Participants have no setting for their database. */
    private String override() {
        return start.equals("coordkit.participants.") ? "--uri" : "the variable " + RelaxedKeys.variable(key);
    }

    private ConfigurationException unknown(String address, String cause) {
        return new ConfigurationException(key + " is " + address + ", but " + cause + ". Check --profile, or set "
                + override() + " to the address of the store" + restOf(address));
    }
}
