package io.coordkit.txn.core;

import io.coordkit.txn.core.internal.StoredLogId;
import io.coordkit.txn.spi.TxnLog;

/**
 * Internal: gives each transaction log a random ID, which distinguishes logs that have the same name.
 *
 * <p>This class remains so that code written for earlier versions still works. The implementation and its documentation
 * are in {@code StoredLogId}.
 *
 * @deprecated This class is public by accident. It keeps working, but applications should not use it.
 */
@Deprecated(since = "0.1.0")
public final class LogIdentity {
    private LogIdentity() {}

    public static String marked(String coordinator, String identity) {
        return StoredLogId.marked(coordinator, identity);
    }

    public static String of(TxnLog log, String coordinator) {
        return StoredLogId.of(log, coordinator);
    }
}
