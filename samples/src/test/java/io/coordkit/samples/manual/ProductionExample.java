package io.coordkit.samples.manual;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.observe.CoordEvent;
import io.coordkit.observe.CoordObserver;
import java.util.function.Consumer;

/** The example of docs/production/databases.md, between the marks. */
final class ProductionExample {
    private ProductionExample() {}

    static Coordkit open(CoordkitConfig config, Consumer<String> alarm) {
        // alerts begins
        CoordObserver observer = event -> {
            if (event instanceof CoordEvent.TxnNeedsAttention txn) {
                alarm.accept("Transaction " + txn.gid() + " needs attention: " + txn.trouble());
            } else if (event instanceof CoordEvent.WorkerLeaseLost lease) {
                alarm.accept("Ids '" + lease.tag() + "' have stopped: " + lease.reason());
            } else if (event instanceof CoordEvent.LockLost lock) {
                alarm.accept("Lock '" + lock.lock() + "' was lost: " + lock.reason());
            }
        };
        Coordkit kit = Coordkit.open(config, observer);
        // alerts ends
        return kit;
    }
}
