package io.coordkit.samples.order;

import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.TxnLog;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the transactions that an earlier run of this service left unfinished. */
final class RecoveryReport {
    private static final Logger log = LoggerFactory.getLogger(RecoveryReport.class);

    private RecoveryReport() {}

    /** Call this before the coordinator opens, because it finishes these transactions at once. */
    static void write(DataSource database, OrderStore store) {
        try (TxnLog txnLog = SqlTxnLog.using(database)) {
            write(txnLog, store.inState("PLACING").stream().map(orderNo -> OrderRow.GID_PREFIX + orderNo));
        }
    }

    /** @param reservedHere the IDs of transactions for which this service has open reservations */
    private static void write(TxnLog txnLog, Stream<String> reservedHere) {
        Set<String> decided = txnLog.unfinished(Integer.MAX_VALUE).stream()
                .map(TxnStatus::gid)
                .collect(Collectors.toSet());
        Set<String> undecided = reservedHere
                .filter(gid -> !decided.contains(gid) && txnLog.status(gid).isEmpty())
                .collect(Collectors.toSet());
        log.info(
                "Recovery: {} unfinished transactions found ({} decided but not completed, {} reserved but not decided)",
                decided.size() + undecided.size(),
                decided.size(),
                undecided.size());
    }
}
