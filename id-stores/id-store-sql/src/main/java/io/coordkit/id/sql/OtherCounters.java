package io.coordkit.id.sql;

import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a tag's counters in the kinds of ID tables that an allocator does not use. Such a counter shows which IDs were
 * issued before a migration, or before a change of the setting {@code table}. Thread-safe.
 */
final class OtherCounters {
    private static final Logger log = LoggerFactory.getLogger(OtherCounters.class);

    private final TableCatalog tables;
    private final SqlRangeTable own;
    private final Map<String, Optional<Counter>> atFirstUse = new ConcurrentHashMap<>();
    private final Set<String> reported = ConcurrentHashMap.newKeySet();
    private final Set<SqlRangeTable> unreadable = ConcurrentHashMap.newKeySet();

    /** The tables that existed at the latest search; null before the first one. */
    private volatile @Nullable Map<SqlRangeTable, QualifiedTable> found;

    /** @param last the greatest ID that the counter has allocated */
    private record Counter(QualifiedTable table, long last) {}

    OtherCounters(TableCatalog tables, SqlRangeTable own) {
        this.tables = tables;
        this.own = own;
    }

    /**
     * Returns the ID above which a new counter must start, or 0. Searches for the tables again, because a migration may
     * have added one.
     */
    long startOfNew(Statements sql, String tag) throws SQLException {
        search(sql);
        atFirstUse.remove(tag);
        return lastFrom(sql, tag, 1);
    }

    /** As {@link #startOfNew}, without a log line. */
    long last(Statements sql, String tag) throws SQLException {
        return highest(sql, tag, search(sql)).map(Counter::last).orElse(0L);
    }

    /**
     * Returns the last ID of the other counters if it is {@code next} or greater, and otherwise 0. The caller must then
     * continue above it. The counters are read once for each tag. Usually there is no other table to read.
     */
    long lastFrom(Statements sql, String tag, long next) throws SQLException {
        Map<SqlRangeTable, QualifiedTable> known = found;
        Map<SqlRangeTable, QualifiedTable> others = known == null ? search(sql) : known;
        if (others.isEmpty()) {
            return 0;
        }
        if (!atFirstUse.containsKey(tag)) {
            atFirstUse.put(tag, highest(sql, tag, others));
        }
        Counter ahead = atFirstUse.getOrDefault(tag, Optional.empty()).orElse(null);
        if (ahead == null || ahead.last < next) {
            return 0;
        }
        if (reported.add(tag)) {
            log.warn(
                    "IDs '{}': the counter continues above {}, the last ID in table {}. If a program still allocates IDs"
                            + " there, stop it, or choose that table with coordkit.ids.{}.table",
                    tag,
                    ahead.last,
                    ahead.table.shown(),
                    tag);
        }
        return ahead.last;
    }

    /** Whether Leaf's table has a row with exactly this tag, and no further table has a counter for it. */
    boolean isOnlyInLeaf(Statements sql, String tag) throws SQLException {
        Map<SqlRangeTable, QualifiedTable> others = new EnumMap<>(search(sql));
        QualifiedTable leaf = others.remove(SqlRangeTable.LEAF_ALLOC);
        if (leaf == null || highest(sql, tag, others).isPresent()) {
            return false;
        }
        try {
            return sql.list(row -> row.getString(1), "SELECT biz_tag FROM " + leaf + " WHERE biz_tag = ?", tag)
                    .contains(tag);
        } catch (SQLException e) {
            ignoreIfLasting(SqlRangeTable.LEAF_ALLOC, leaf, e);
            return false;
        }
    }

    /** Whether the same statement may succeed later, or on another connection. */
    static boolean isTemporary(SQLException e) {
        SqlFailureKind failure = SqlFailureKind.of(e);
        return failure == SqlFailureKind.LOST_CONNECTION
                || failure == SqlFailureKind.READ_ONLY
                || failure.isContention()
                || e instanceof SQLTimeoutException;
    }

    /** Other software may have a table of such a name with other columns, as JPA's table generator often does. */
    private Map<SqlRangeTable, QualifiedTable> search(Statements sql) throws SQLException {
        Map<SqlRangeTable, QualifiedTable> existing = new EnumMap<>(SqlRangeTable.class);
        for (SqlRangeTable kind : EnumSet.complementOf(EnumSet.of(own))) {
            List<String> columns = switch (kind) {
                case ID_GENERATOR -> List.of("biz_type", "max_id");
                case LEAF_ALLOC -> List.of("biz_tag", "max_id");
                case AUTO_INCREMENT -> List.of("id", "tag", "step");
            };
            tables.existing(sql, kind.tableName(), columns).ifPresent(table -> existing.put(kind, table));
        }
        found = existing;
        return existing;
    }

    private Optional<Counter> highest(Statements sql, String tag, Map<SqlRangeTable, QualifiedTable> others)
            throws SQLException {
        Counter highest = null;
        for (var other : others.entrySet()) {
            long last = lastIfReadable(sql, tag, other.getKey(), other.getValue());
            if (last > (highest == null ? 0 : highest.last)) {
                highest = new Counter(other.getValue(), last);
            }
        }
        return Optional.ofNullable(highest);
    }

    private long lastIfReadable(Statements sql, String tag, SqlRangeTable kind, QualifiedTable table)
            throws SQLException {
        try {
            return switch (kind) {
                case ID_GENERATOR -> maxId(sql, table, "biz_type", tag);
                case LEAF_ALLOC -> maxId(sql, table, "biz_tag", tag) - 1;
                case AUTO_INCREMENT -> TicketTables.last(sql, tables, table, tag);
            };
        } catch (SQLException e) {
            ignoreIfLasting(kind, table, e);
            return 0;
        }
    }

    /** The account needs no privilege on a table that it does not use. */
    private void ignoreIfLasting(SqlRangeTable kind, QualifiedTable table, SQLException e) throws SQLException {
        if (isTemporary(e)) {
            throw e;
        }
        if (unreadable.add(kind)) {
            log.warn(
                    "Table {} cannot be read, so a new ID sequence may start below its counter there. If that table"
                            + " has your sequences, grant SELECT on it. Cause: {}",
                    table.shown(),
                    SqlFailureKind.reason(e));
        }
    }

    private static long maxId(Statements sql, QualifiedTable table, String tagColumn, String tag) throws SQLException {
        return sql.one(row -> row.getLong(1), "SELECT MAX(max_id) FROM " + table + " WHERE " + tagColumn + " = ?", tag);
    }
}
