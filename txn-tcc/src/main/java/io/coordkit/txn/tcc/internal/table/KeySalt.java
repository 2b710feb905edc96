package io.coordkit.txn.tcc.internal.table;

import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.internal.sql.TableState;
import io.coordkit.txn.internal.NamedLogs;
import java.sql.SQLException;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the idempotency keys of services without a name apart, by a random text for each table of external calls. A
 * table of releases 1 to 4 gets none, because its open tries were sent under keys without one. Thread-safe.
 */
public final class KeySalt {
    private static final Logger log = LoggerFactory.getLogger(KeySalt.class);
    private static final String TABLE = "coordkit_tcc_salt";

    /** Null if the keys have no salt. */
    private final @Nullable TableState table;

    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private volatile Optional<String> salt = Optional.empty();

    private KeySalt(@Nullable TableState table) {
        this.table = table;
    }

    static KeySalt none() {
        return new KeySalt(null);
    }

    /**
     * Reads the salt for a table of branches. The first participant stores it, but a tool never does.
     *
     * @param scripts a class in the package that has the tables' scripts
     */
    public static KeySalt open(Statements sql, TableCatalog tables, TableState branches, Class<?> scripts)
            throws SQLException {
        if (!branches.hasOriginMark()) {
            return none();
        }
        TableState table = tables.beside(branches.table()).open(sql, TABLE, scripts);
        KeySalt opened = new KeySalt(table);
        opened.read(sql);
        if (opened.salt.isEmpty() && table.isUsable() && !tables.isInspected()) {
            try {
                sql.update(
                        "INSERT INTO " + table.table() + " (id, salt) VALUES (1, ?)",
                        UUID.randomUUID().toString());
            } catch (SQLException e) {
                if (SqlFailureKind.of(e) != SqlFailureKind.DUPLICATE_KEY) {
                    throw e;
                }
            }
            opened.read(sql);
        }
        return opened;
    }

    /** Reads the salt unless it is known. A console may have started before the first participant. */
    public void read(Statements sql) throws SQLException {
        if (salt.isEmpty() && table != null && table.isUsable()) {
            salt = sql.first(row -> row.getString(1), "SELECT salt FROM " + table.table() + " WHERE id = 1");
        }
    }

    /** Returns what stands for this log in its keys; empty if the salt cannot be read. No name contains a space. */
    Optional<String> scope(String home) {
        return table == null || !home.equals(NamedLogs.UNNAMED)
                ? Optional.of(home)
                : salt.map(text -> home + " " + text);
    }

    /**
     * Returns the {@link #scope} for calls of this log. Warns once if other services may have the same.
     *
     * @throws io.coordkit.ConfigurationException if the salt cannot be read, although other processes may use it
     */
    public String requireScope(String home) {
        if (!home.equals(NamedLogs.UNNAMED)) {
            return home;
        }
        if (table != null) {
            table.require("An outside call for a service without a name");
        } else if (!hasWarned.getAndSet(true)) {
            log.warn(
                    "Outside calls are made for a service without a name, and an earlier release has created table {}."
                            + " Another such service would send the same idempotency keys, so a shared provider would"
                            + " skip calls. Give the service a name. Open branches then keep their keys. See"
                            + " docs/production/service-names.md",
                    ExternalCallTable.NAME);
        }
        return scope(home).orElseThrow();
    }
}
