package examples.manual;

import io.coordkit.observe.CoordEvent;
import io.coordkit.observe.CoordObserver;

/** The code of docs/production/monitoring.md. */
final class MonitoringExample {
    private MonitoringExample() {}

    /** Notifies an operator, without blocking. */
    interface Pager {
        void alert(String text);
    }

    static CoordObserver alerting(Pager pager) {
        CoordObserver observer = event -> {
            if (event instanceof CoordEvent.TxnNeedsAttention txn) {
                pager.alert("Transaction " + txn.gid() + " needs attention: " + txn.trouble());
            } else if (event instanceof CoordEvent.LockLost lock) {
                pager.alert("Lock '" + lock.lock() + "' was lost: " + lock.reason());
            }
        };
        return observer;
    }
}
