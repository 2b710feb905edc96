package io.coordkit.id;

import io.coordkit.config.Settings;
import io.coordkit.observe.CoordObserver;

/** Creates ID generators of one type from settings. {@link java.util.ServiceLoader} finds the providers. */
public interface IdGeneratorProvider {

    /** The value of {@code coordkit.ids.<tag>.type} that selects this provider. */
    String type();

    /**
     * Opens a generator for one tag, and waits until it can issue IDs.
     *
     * @throws io.coordkit.ConfigurationException if a setting is missing or malformed
     */
    IdGenerator open(String tag, Settings settings, CoordObserver observer);

    /**
     * Opens a generator without waiting until it can issue IDs. The caller then calls {@link IdGenerator#awaitReady}.
     * So several generators can start at the same time. This method must read all settings before it returns, because
     * the caller then rejects settings that were not read.
     *
     * @throws io.coordkit.ConfigurationException if a setting is missing or malformed
     */
    default IdGenerator begin(String tag, Settings settings, CoordObserver observer) {
        return open(tag, settings, observer);
    }
}
