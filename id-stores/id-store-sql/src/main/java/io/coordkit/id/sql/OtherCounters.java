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
    private final Set<String> compared = ConcurrentHashMap.newKeySet();
    private final Set<SqlRangeTable> unreadable = ConcurrentHashMap.newKeySet();

    /** The tables that existed at the latest search; null before the first one. */
    private volatile @Nullable Map<SqlRangeTable, QualifiedTable> found;

    /** @param last the greatest ID that the counter has allocated */
    private record Counter(SqlRangeTable kind, QualifiedTable table, long last) {}

    OtherCounters(TableCatalog tables, SqlRangeTable own) {
        this.tables = tables;
        this.own = own;
    }

    /**
     * Returns the ID above which a new counter must start, or 0. Searches for the tables again, because a migration may
     * have added one.
     */
    long startOfNew(Statements sql, String tag) throws SQLException {
        Optional<Counter> highest = highest(sql, tag, search(sql));
        highest.ifPresent(counter -> log.warn(
                "IDs '{}': the new counter starts above {}, the last ID in table {}. If a program still allocates IDs"
                        + " there, they collide. {}",
                tag,
                counter.last,
                counter.table.shown(),
                remedy(tag)));
        return highest.map(Counter::last).orElse(0L);
    }

    /** As {@link #startOfNew}, without a log line. */
    long last(Statements sql, String tag) throws SQLException {
        return highest(sql, tag, search(sql)).map(Counter::last).orElse(0L);
    }

    /** Warns once for each tag if its counter is behind another one. Usually there is no other table to read. */
    void warnIfBehind(Statements sql, String tag, long next) throws SQLException {
        Map<SqlRangeTable, QualifiedTable> known = found;
        Map<SqlRangeTable, QualifiedTable> others = known == null ? search(sql) : known;
        // Only one attempt, because the IDs must not wait for a table that they do not need.
        if (others.isEmpty() || !compared.add(tag)) {
            return;
        }
        highest(sql, tag, others)
                .filter(counter -> counter.last >= next)
                .ifPresent(counter -> log.warn(
                        "IDs '{}': the next ID is {}, but table {} has allocated the IDs up to {} for that name, so IDs"
                                + " may repeat. {}",
                        tag,
                        next,
                        counter.table.shown(),
                        counter.last,
                        remedy(tag)));
    }

    private static String remedy(String tag) {
        return "If it is the same sequence, stop all its generators, and choose one table with coordkit.ids." + tag
                + ".table. Raise that table's counter above both, and delete the other one's row. If it is another"
                + " sequence, rename yours";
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
                highest = new Counter(other.getKey(), other.getValue(), last);
            }
        }
        return Optional.ofNullable(highest);
    }

    /** The account needs no privilege on a table that it does not use. A temporary failure is thrown. */
    private long lastIfReadable(Statements sql, String tag, SqlRangeTable kind, QualifiedTable table)
            throws SQLException {
        try {
            return switch (kind) {
                case ID_GENERATOR -> maxId(sql, table, "biz_type", tag);
                case LEAF_ALLOC -> maxId(sql, table, "biz_tag", tag) - 1;
                case AUTO_INCREMENT -> TicketTables.last(sql, tables, table, tag);
            };
        } catch (SQLException e) {
            SqlFailureKind failure = SqlFailureKind.of(e);
            if (failure == SqlFailureKind.LOST_CONNECTION
                    || failure.isContention()
                    || e instanceof SQLTimeoutException) {
                throw e;
            }
            if (unreadable.add(kind)) {
                log.warn(
                        "Table {} cannot be read, so a new ID sequence may start below its counter there. If that table"
                                + " has your sequences, grant SELECT on it. Cause: {}",
                        table.shown(),
                        SqlFailureKind.reason(e));
            }
            return 0;
        }
    }

    private static long maxId(Statements sql, QualifiedTable table, String tagColumn, String tag) throws SQLException {
        return sql.one(row -> row.getLong(1), "SELECT MAX(max_id) FROM " + table + " WHERE " + tagColumn + " = ?", tag);
    }
}
