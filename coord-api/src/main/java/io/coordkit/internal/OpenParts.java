package io.coordkit.internal;

import java.util.List;

/** Lets the console look at a {@link io.coordkit.Coordkit} without opening a part that the application does not use. */
public interface OpenParts {
    /** Returns the lock client, id generators, coordinators, sagas, outbox and participants that are open now. */
    List<Object> openParts();

    /** Returns the stores of the parts that the kit itself has opened. */
    List<StoreUse> openStores();
}
