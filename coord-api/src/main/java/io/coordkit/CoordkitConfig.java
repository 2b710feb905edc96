package io.coordkit;

import io.coordkit.config.Settings;
import java.util.Collections;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/**
 * The settings for {@link Coordkit#open}, as text. The page {@code docs/reference/settings.md} describes all of them.
 *
 * <table>
 * <caption>Properties</caption>
 * <tr><td>{@code coordkit.schema}</td><td>the schema of all tables in SQL databases, unless a part sets its own</td></tr>
 * <tr><td>{@code coordkit.key-prefix}</td><td>the prefix of all keys in Redis, etcd and ZooKeeper, unless a part sets
 * its own</td></tr>
 * <tr><td>{@code coordkit.locks.uri}</td><td>the lock store, for example {@code redis://localhost:6379}</td></tr>
 * <tr><td>{@code coordkit.locks.ttl}</td><td>how long the store keeps a lock that is not renewed; a duration,
 * default {@code 30s}</td></tr>
 * <tr><td>{@code coordkit.locks.hand-overs}</td><td>how many times in a row a lock may pass between threads of one
 * process without a call to the store; 0 to 1023, default 64</td></tr>
 * <tr><td>{@code coordkit.locks.fair}</td><td>{@code true} to serve all waiters in the order of their requests; default
 * {@code false}</td></tr>
 * <tr><td>{@code coordkit.locks.require}</td><td>the {@code LockGuarantee}s that the backend must give, separated by
 * commas</td></tr>
 * <tr><td>{@code coordkit.ids.<tag>.type}</td><td>{@code snowflake} or {@code segment}</td></tr>
 * <tr><td>{@code coordkit.ids.<tag>.*}</td><td>settings of the id generator for that tag</td></tr>
 * <tr><td>{@code coordkit.tcc.*}</td><td>settings of the coordinator for TCC transactions</td></tr>
 * <tr><td>{@code coordkit.two-phase.*}</td><td>settings of the coordinator for two-phase commit</td></tr>
 * <tr><td>{@code coordkit.outbox.*}</td><td>settings of the outbox and the inboxes</td></tr>
 * <tr><td>{@code coordkit.sagas.*}</td><td>settings of the sagas</td></tr>
 * </table>
 *
 * <p>{@link Coordkit#open} refuses unknown keys that begin with {@code coordkit.}. Immutable.
 */
public final class CoordkitConfig {
    static final String PREFIX = "coordkit.";

    private final Map<String, Object> values;

    private final Map<String, Object> clients;

    CoordkitConfig(Map<String, Object> values, Map<String, Object> clients) {
        this.values = values;
        this.clients = clients;
    }

    /**
     * Takes the properties whose keys begin with {@code coordkit.}, and ignores all others. Values may also be numbers,
     * booleans or dates, as YAML readers create them. They are converted to text. In YAML, put quotes around a password
     * that consists of digits, because YAML readers drop leading zeros.
     */
    public static CoordkitConfig fromProperties(Properties properties) {
        Map<String, Object> values = new TreeMap<>();
        properties.stringPropertyNames().forEach(key -> values.put(key, properties.getProperty(key)));
        // The call above leaves out values that are not strings.
        properties.forEach((key, value) -> values.put(key.toString(), value));
        return fromMap(values);
    }

    /**
     * Takes the settings from a map, as {@link #fromProperties} does from properties. The keys are full names such as
     * {@code coordkit.locks.uri}.
     */
    public static CoordkitConfig fromMap(Map<String, ?> settings) {
        Map<String, Object> values = new TreeMap<>();
        settings.forEach((key, value) -> {
            if (key.startsWith(PREFIX)) {
                values.put(key.substring(PREFIX.length()), value);
            }
        });
        return new CoordkitConfig(values, Map.of());
    }

    /**
     * Returns the same settings with client objects that the application already has. Wherever a setting is the address
     * of a store or of a remote participant, it can refer to such an object by {@code app:} and its name. For example,
     * {@code coordkit.locks.uri=app:redis} uses the client with the name {@code redis}. Coordkit never closes these
     * objects.
     *
     * @param objects the client objects by name: a {@link javax.sql.DataSource}, a client of Redisson, Lettuce, jetcd
     *     or Curator, or a gRPC channel
     */
    public CoordkitConfig withClients(Map<String, ?> objects) {
        return new CoordkitConfig(values, Map.copyOf(objects));
    }

    /** Returns these settings and clients together with others, which replace those of the same name. */
    CoordkitConfig and(CoordkitConfig others) {
        CoordkitConfig both = new CoordkitConfig(new TreeMap<>(values), new TreeMap<>(clients));
        both.values.putAll(others.values);
        both.clients.putAll(others.clients);
        return both;
    }

    /** The keys lack {@link #PREFIX}. */
    Map<String, Object> values() {
        return Collections.unmodifiableMap(values);
    }

    Map<String, Object> clients() {
        return Collections.unmodifiableMap(clients);
    }

    Settings settings() {
        return new Settings(PREFIX, values).withClients(clients);
    }
}
