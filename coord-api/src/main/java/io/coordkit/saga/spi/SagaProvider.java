package io.coordkit.saga.spi;

import io.coordkit.config.Settings;
import io.coordkit.observe.CoordObserver;
import io.coordkit.saga.SagaAdmin;
import io.coordkit.saga.Sagas;

/** Opens sagas from the settings below {@code coordkit.sagas}. Found through {@link java.util.ServiceLoader}. */
public interface SagaProvider {

    /**
     * Opens the object that runs sagas. No definitions are registered yet.
     *
     * @throws io.coordkit.ConfigurationException if a setting is missing or malformed
     */
    Sagas open(Settings settings, CoordObserver observer);

    /**
     * Opens only the operations for operators. It runs no saga, creates no table, and reads only the settings of the
     * database. The caller closes the result.
     *
     * @throws io.coordkit.ConfigurationException if a setting is missing or malformed, or the tables do not exist
     */
    SagaAdmin openAdmin(Settings settings);
}
