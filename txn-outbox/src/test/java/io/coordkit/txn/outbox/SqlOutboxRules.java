package io.coordkit.txn.outbox;

import io.coordkit.config.Settings;
import io.coordkit.internal.assembly.PartProvider;
import io.coordkit.observe.CoordObserver;
import io.coordkit.outbox.Outbox;
import io.coordkit.testkit.outbox.OutboxContract;

/** The contract, on the outbox of this module. */
abstract class SqlOutboxRules extends OutboxContract {
    @Override
    protected Outbox open(Settings settings) {
        return PartProvider.open(new SettingsOutboxProvider(), settings, CoordObserver.NONE);
    }
}
