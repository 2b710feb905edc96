package io.coordkit.txn.spi;

import io.coordkit.config.Settings;
import io.coordkit.observe.CoordObserver;
import io.coordkit.txn.Tcc;

/**
 * Creates a coordinator of Try-Confirm-Cancel (TCC) transactions from settings. Found through
 * {@link java.util.ServiceLoader}.
 */
public interface TccProvider {

    /**
     * Returns a new coordinator, which has begun to recover the unfinished transactions in its log.
     *
     * @throws io.coordkit.ConfigurationException if a setting is missing or malformed
     */
    Tcc open(Settings settings, CoordObserver observer);
}
