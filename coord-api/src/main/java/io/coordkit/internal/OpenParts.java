package io.coordkit.internal;

import java.util.List;
import java.util.Optional;

/**
 * Lets the console look at a {@link io.coordkit.Coordkit} without opening a component that the application does not
 * use.
 */
public interface OpenParts {
    /** Returns the lock client, ID generators, coordinators, sagas, outbox and participants that are open now. */
    List<Object> openParts();

    /** Returns the stores of the components that the Coordkit instance itself has opened. */
    List<StoreUse> openStores();

    /** Returns the name of the service; empty if it has none. */
    Optional<String> serviceName();
}
