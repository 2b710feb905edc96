package io.coordkit.txn.coordinator;

import io.coordkit.ConfigurationException;
import io.coordkit.txn.core.internal.PermanentEntry;
import io.coordkit.txn.internal.NamedLogs;
import io.coordkit.txn.internal.TxnEntry;
import io.coordkit.txn.spi.TxnLog;
import java.util.Optional;

/**
 * Keeps a second service away from a log. Both would take each other's gids for their own, and
 * take over transactions whose participants they lack. The first service with a name stores it in the log.
 */
final class LogOwner {
    private static final PermanentEntry ENTRY =
            new PermanentEntry(TxnEntry.OWNER, "no transaction: this log belongs to");

    private LogOwner() {}

    /** Rejects the log of another service, and writes nothing. Returns whether the log has an owner. */
    static boolean check(TxnLog log, String service) {
        Optional<String> owner = ENTRY.read(log);
        owner.ifPresent(stored -> require(stored, service));
        return owner.isPresent();
    }

    /** A service without a name stores nothing, so that it can get its name later. */
    static void claim(TxnLog log, String service) {
        if (!service.equals(NamedLogs.UNNAMED)) {
            require(ENTRY.write(log, service, "owner/1"), service);
        }
    }

    private static void require(String owner, String service) {
        if (!owner.equals(service)) {
            throw new ConfigurationException("This service has the name '" + service + "', but the transaction log in"
                    + " its database belongs to '" + owner + "'. If this is that service, call name(\"" + owner
                    + "\") or set coordkit.name. Give any other service a database or a coordkit.schema of its own."
                    + " To rename a service, let its transactions end, stop it, and run:"
                    + " DELETE FROM coordkit_txn_log WHERE gid = '"
                    + TxnEntry.OWNER + "'");
        }
    }
}
