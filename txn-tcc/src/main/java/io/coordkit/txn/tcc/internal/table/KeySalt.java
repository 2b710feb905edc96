package io.coordkit.txn.tcc.internal.table;

import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.internal.sql.TableState;
import io.coordkit.txn.internal.NamedLogs;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the idempotency keys of systems apart, by a random text for each table of external calls. Thread-safe.
 *
 * <p>The keys of a table never change, because its open tries were sent under them. A table of releases 1 to 4 has no
 * salt. One that releases 5 to 8 have used has only the row for logs without a name. All others also have a row for
 * named logs.
 */
public final class KeySalt {
    private static final Logger log = LoggerFactory.getLogger(KeySalt.class);
    private static final String TABLE = "coordkit_tcc_salt";

    // The values of the column id.
    private static final int FOR_UNNAMED = 1;
    private static final int FOR_NAMED = 2;

    /** Null if the keys have no salt. */
    private final @Nullable TableState table;

    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private volatile Map<Integer, String> salts = Map.of();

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
        if (opened.salts.isEmpty() && table.isUsable() && !tables.isInspected()) {
            store(sql, table, branches);
            opened.read(sql);
        }
        return opened;
    }

    /** Inserts all rows in one statement, so that no process sees only the first. */
    private static void store(Statements sql, TableState table, TableState branches) throws SQLException {
        // Releases 5 to 8 could serve named logs without the table of the salt.
        boolean isUsed = sql.first(row -> true, "SELECT 1 FROM " + branches.table() + " LIMIT 1")
                .isPresent();
        String salt = UUID.randomUUID().toString();
        try {
            sql.update(
                    "INSERT INTO " + table.table() + " (id, salt) VALUES (" + FOR_UNNAMED + ", ?)"
                            + (isUsed ? "" : ", (" + FOR_NAMED + ", ?)"),
                    isUsed ? List.of(salt) : List.of(salt, salt));
        } catch (SQLException e) {
            if (SqlFailureKind.of(e) != SqlFailureKind.DUPLICATE_KEY) {
                throw e;
            }
        }
    }

    /** Reads the salt unless it is known. A console may have started before the first participant. */
    public void read(Statements sql) throws SQLException {
        if (salts.isEmpty() && table != null && table.isUsable()) {
            salts =
                    sql
                            .list(
                                    row -> Map.entry(row.getInt(1), row.getString(2)),
                                    "SELECT id, salt FROM " + table.table())
                            .stream()
                            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
        }
    }

    /** Returns what stands for this log in its keys; empty if the salt cannot be read. No name contains a space. */
    Optional<String> scope(String home) {
        Map<Integer, String> known = salts;
        if (table != null && known.isEmpty()) {
            return Optional.empty();
        }
        String salt = known.get(home.equals(NamedLogs.UNNAMED) ? FOR_UNNAMED : FOR_NAMED);
        return Optional.of(salt == null ? home : home + " " + salt);
    }

    /** Throws a {@link io.coordkit.ConfigurationException} if the salt cannot be read. Other processes may use it. */
    public void require(String participant) {
        if (table != null) {
            table.require("Participant '" + participant + "', which calls an outside service,");
        }
    }

    /** Returns the {@link #scope} after {@link #require}. Warns once if other services may have the same. */
    public String requireScope(String home) {
        if (table == null && home.equals(NamedLogs.UNNAMED) && !hasWarned.getAndSet(true)) {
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
