package io.coordkit.txn.coordinator;

import io.coordkit.ConfigurationException;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.internal.TxnEntry;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Keeps a second service of {@code Coordkit.on} away from a log. Both would take each other's gids for their own, and
 * take over transactions whose participants they lack. The first service with a name stores it in the log, as the reason
 * of an abort that never expires.
 */
final class LogOwner {
    private static final String REASON = "no transaction: this log belongs to ";
    private static final Instant NEVER = Instant.parse("9999-12-31T00:00:00Z");

    private LogOwner() {}

    /** A service without a name stores nothing, so that it can get its name later. */
    static void require(TxnLog log, String service) {
        Optional<String> reason = log.status(TxnEntry.OWNER).map(TxnStatus::reason);
        if (reason.isEmpty() && !service.equals("default")) {
            TxnProposal claim =
                    new TxnProposal(TxnEntry.OWNER, Decision.abort(REASON + service), NEVER, "owner/1", List.of());
            reason = Optional.of(log.decide(claim).reason());
        }
        String owner =
                reason.map(text -> text.substring(text.lastIndexOf(' ') + 1)).orElse(service);
        if (!owner.equals(service)) {
            throw new ConfigurationException("This service has the name '" + service + "', but the transaction log in"
                    + " its database belongs to '" + owner + "'. If this is that service, call name(\"" + owner
                    + "\"). Give any other service a database or a coordkit.schema of its own. To rename a service, let"
                    + " its transactions end, stop it, and run: DELETE FROM coordkit_txn_log WHERE gid = '"
                    + TxnEntry.OWNER + "'");
        }
    }
}
