package io.coordkit.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import java.util.Optional;

/** Objects that reach a part among the clients of its settings, although no setting refers to them. */
public final class HiddenClients {
    /** The name of a {@link String}: the service that {@code Coordkit.on} is opening. */
    public static final String SERVICE = "coordkit.service";

    private HiddenClients() {}

    /** Returns the client of this name; empty if there is none. */
    public static <T> Optional<T> find(Settings settings, String name, Class<T> type) {
        try {
            return settings.client("app:" + name).map(type::cast);
        } catch (ConfigurationException absent) {
            return Optional.empty();
        }
    }
}
