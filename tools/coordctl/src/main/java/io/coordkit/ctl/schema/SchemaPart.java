package io.coordkit.ctl.schema;

import io.coordkit.id.sql.SqlRangeAllocator;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.PartScripts;
import io.coordkit.lock.sql.SqlLocks;
import io.coordkit.sql.DatabaseKind;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.outbox.SqlOutbox;
import io.coordkit.txn.saga.SqlSagas;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.twophase.XaParticipant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** The components that have tables, by their names on the command line. */
public enum SchemaPart {
    LOCKS(SqlLocks.class),
    IDS(SqlRangeAllocator.class),
    LOG(SqlTxnLog.class),
    TCC(GuardedParticipant.class),
    XA(XaParticipant.class),
    SAGAS(SqlSagas.class),
    OUTBOX(SqlOutbox.class);

    private final Class<?> owner;

    SchemaPart(Class<?> owner) {
        this.owner = owner;
    }

    /** A class in the package that contains the scripts. */
    public Class<?> owner() {
        return owner;
    }

    /** The names of the component's tables, which are the same on all databases. */
    public List<String> tables() {
        return scripts(DatabaseKind.POSTGRESQL).tables();
    }

    /** The names of the tables without which the component cannot start. */
    public List<String> neededTables() {
        return tables().stream().filter(table -> !isOptional(table)).toList();
    }

    public boolean isOptional(String table) {
        return scripts(DatabaseKind.POSTGRESQL).table(table).isOptional();
    }

    private PartScripts scripts(DatabaseKind kind) {
        return new PartScripts(Dialect.of(kind), owner);
    }

    /** Returns the statements for one table, with their comments. Each ends with a semicolon and a line break. */
    public String text(DatabaseKind kind, String table, Optional<String> schema) {
        Dialect dialect = Dialect.of(kind);
        String name = schema.map(given -> dialect.quote(stored(kind, given)) + "." + table)
                .orElse(table);
        return scripts(kind).table(table).statements(name).stream()
                .map(statement -> statement.strip() + ";\n")
                .collect(Collectors.joining());
    }

    /** H2 stores a name in upper case, unless it was created in quotes. */
    private static String stored(DatabaseKind kind, String schema) {
        return kind == DatabaseKind.H2 && schema.matches("[a-z_][a-z0-9_]*") ? schema.toUpperCase(Locale.ROOT) : schema;
    }
}
