package io.coordkit.internal.assembly;

import io.coordkit.config.Settings;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.internal.LogAccess;
import io.coordkit.txn.internal.XaAccess;

/** Opens a two-phase commit coordinator. Found through {@link java.util.ServiceLoader}. */
public interface TwoPhaseProvider extends PartProvider<TwoPhase> {
    /**
     * Opens the databases for a process that runs no coordinator. Does not connect yet, and keeps no connection open.
     *
     * @param settings those below {@code coordkit.two-phase}
     */
    XaAccess access(Settings settings, LogAccess log);
}
