package io.coordkit.txn.outbox;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.internal.sql.TableState;
import io.coordkit.jdbc.internal.claims.ServiceClaims;
import java.sql.SQLException;

/** The tables of an outbox and its inboxes. */
record OutboxTables(
        Dialect dialect,
        boolean hasSeveralWriters,
        QualifiedTable messages,
        QualifiedTable keys,
        QualifiedTable skipped,
        QualifiedTable inbox,
        HeaderColumn headers,
        ServiceClaims.Part claims) {

    /** Creates the tables that do not exist, and checks all. For a tool, it only finds them. */
    static OutboxTables ensure(Statements sql, TableCatalog tables) throws SQLException {
        TableState messages = tables.open(sql, "coordkit_outbox", OutboxTables.class);
        QualifiedTable keys = tables.ensure(sql, "coordkit_outbox_key", OutboxTables.class);
        TableState skipped = tables.open(sql, "coordkit_outbox_skipped", OutboxTables.class);
        return new OutboxTables(
                sql.dialect(),
                sql.dialect().traits(sql).hasSeveralWriters(),
                messages.table(),
                keys,
                skipped.table(),
                tables.ensure(sql, "coordkit_inbox", OutboxTables.class),
                new HeaderColumn(messages, skipped),
                new ServiceClaims.Part(
                        "destination",
                        "coordkit.outbox.other-services",
                        tables.beside(messages.table()).open(sql, "coordkit_outbox_claim", OutboxTables.class)));
    }
}
