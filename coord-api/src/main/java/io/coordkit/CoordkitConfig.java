package io.coordkit;

import io.coordkit.internal.assembly.ServiceBuilder;
import io.coordkit.internal.assembly.ServiceDescription;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/**
 * The configuration for {@link Coordkit#open}: settings as text keys and values. The page
 * {@code docs/reference/settings.md} describes all of them.
 *
 * <p>{@link Coordkit#open} rejects unknown keys that begin with {@code coordkit.}. Immutable.
 */
public final class CoordkitConfig {

    private final Map<String, Object> values;

    private final Map<String, Object> clients;

    private CoordkitConfig(Map<String, Object> values, Map<String, Object> clients) {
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
        Map<String, Object> values = new TreeMap<>(settings);
        values.keySet().removeIf(key -> !key.startsWith(ServiceDescription.PREFIX));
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

    ServiceBuilder addTo(ServiceBuilder service) {
        return service.addSettings(values, clients);
    }
}
