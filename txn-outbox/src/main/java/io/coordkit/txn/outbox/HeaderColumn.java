package io.coordkit.txn.outbox;

import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableState;
import java.sql.SQLException;
import java.util.List;

/**
 * The column for the headers of waiting and skipped messages, which older tables lack. Another process can add and use
 * it at any time. So a process that has started without it must look again before it takes a message. Thread-safe.
 */
final class HeaderColumn {
    static final String NAME = "headers";

    private final List<TableState> atStart;
    private volatile boolean isKnown;

    HeaderColumn(TableState messages, TableState skipped) {
        atStart = List.of(messages, skipped);
        isKnown = messages.has(NAME) && skipped.has(NAME);
    }

    /** Whether this process has seen the column. */
    boolean isKnown() {
        return isKnown;
    }

    /** Asks the catalog, unless the column is known. If it is missing, no message that was read before has headers. */
    boolean exists(Statements sql) throws SQLException {
        for (TableState each : atStart) {
            if (!isKnown && !sql.dialect().columns(sql, each.table()).containsKey(NAME)) {
                return false;
            }
        }
        isKnown = true;
        return true;
    }

    /** Rejects headers with the name of the script, unless the column is known. */
    void require() {
        if (!isKnown) {
            atStart.forEach(table -> table.require("A message with headers", NAME));
        }
    }
}
