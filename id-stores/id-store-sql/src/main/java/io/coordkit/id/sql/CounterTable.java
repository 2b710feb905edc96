package io.coordkit.id.sql;

import io.coordkit.CoordException.Kind;
import io.coordkit.id.IdRange;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.RangeGuarantee;
import io.coordkit.id.internal.RangeCounter;
import io.coordkit.id.sql.RangeNumbering.Row;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.internal.sql.TableState;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.jdbc.internal.SqlSession;
import io.coordkit.sql.SqlErrors;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A table with one row per tag (the name of a sequence of IDs). The row records up to which number IDs have been
 * allocated. An update changes a row only if the row is the same as when it was read. So no database lock is held
 * between the two statements.
 */
final class CounterTable implements RangeTable {
    private static final Logger log = LoggerFactory.getLogger(CounterTable.class);

    private final QualifiedTable table;
    private final String name;
    private final String tagColumn;
    private final RangeNumbering numbering;
    private final OtherCounters others;
    private final String select;
    private final String insert;
    // The version shows whether another client has updated the row since it was read. max_id is compared too, because a
    // user may have edited it manually without changing the version.
    private final String update;
    private final boolean versioned;
    private final boolean hasOrigins;
    /**
     * The largest number that the column {@code max_id} can hold. The limit can be low, because other software may have
     * created the column as {@code INT}. Without strict SQL mode, MySQL stores larger numbers as this limit. The same
     * IDs would then be allocated again and again.
     */
    private volatile long largest = Long.MAX_VALUE;

    /** @param server see {@link ServerColumn#expression} */
    private CounterTable(
            QualifiedTable table,
            SqlRangeTable kind,
            RangeNumbering numbering,
            OtherCounters others,
            Optional<String> server) {
        this.hasOrigins = server.isPresent();
        this.others = others;
        this.table = table;
        this.name = table.shown();
        this.versioned = kind == SqlRangeTable.ID_GENERATOR;
        this.tagColumn = versioned ? "biz_type" : "biz_tag";
        this.numbering = numbering;
        // Other software may have left these columns NULL. A NULL version counts as 0, and a NULL max_id is rejected.
        select = "SELECT " + tagColumn + ", COALESCE(max_id, -1), step, " + (versioned ? "COALESCE(version, 0)" : "0")
                + server.map(now -> ", " + ServerColumn.NAME + ", " + now + ", " + CounterOrigin.STEP_COLUMN)
                        .orElse(", NULL, NULL, 0")
                + " FROM " + table + " WHERE " + tagColumn + " = ?";
        insert = "INSERT INTO " + table + " (" + tagColumn + ", max_id, step, "
                + (versioned ? "version) VALUES (?, ?, ?, 0)" : "description) VALUES (?, ?, ?, 'Coordkit')");
        update = "UPDATE " + table + " SET max_id = ?" + (versioned ? ", version = COALESCE(version, 0) + 1" : "")
                + (hasOrigins ? ", " + ServerColumn.NAME + " = ?, " + CounterOrigin.STEP_COLUMN + " = ?" : "")
                + " WHERE " + tagColumn + " = ? AND max_id = ?" + (versioned ? " AND COALESCE(version, 0) = ?" : "");
    }

    /** @param create whether to create the table if it does not exist */
    static SqlClient.Start<CounterTable> classic(RangeNumbering numbering, boolean create) {
        return start(SqlRangeTable.ID_GENERATOR, numbering, create);
    }

    static SqlClient.Start<CounterTable> leaf(RangeNumbering numbering, boolean create) {
        return start(SqlRangeTable.LEAF_ALLOC, numbering, create);
    }

    private static SqlClient.Start<CounterTable> start(SqlRangeTable kind, RangeNumbering numbering, boolean create) {
        return (session, tables) -> {
            String name = kind.tableName();
            QualifiedTable table =
                    create ? tables.create(session, name, CounterTable.class) : tables.find(session, name);
            Optional<String> server =
                    kind == SqlRangeTable.ID_GENERATOR ? server(session, tables, table, create) : Optional.empty();
            return new CounterTable(table, kind, numbering, new OtherCounters(tables, kind), server)
                    .checked(session, tables);
        };
    }

    private static Optional<String> server(
            SqlSession session, TableCatalog tables, QualifiedTable table, boolean mayAlter) throws SQLException {
        TableState state = mayAlter
                ? tables.complete(session, table, CounterTable.class)
                : TableState.read(session, table, CounterTable.class);
        return state.isUsable() && !tables.isInspected()
                ? ServerColumn.expression(session, state, CounterOrigin.STEP_COLUMN)
                : Optional.empty();
    }

    @Override
    public Set<RangeGuarantee> guarantees() {
        return numbering.takesBack()
                ? EnumSet.of(RangeGuarantee.ASCENDING, RangeGuarantee.SIZED, RangeGuarantee.TAKES_BACK)
                : EnumSet.of(RangeGuarantee.ASCENDING);
    }

    @Override
    public QualifiedTable table() {
        return table;
    }

    private CounterTable checked(SqlSession session, TableCatalog tables) throws SQLException {
        if (tables.lacks(session, table)) {
            return this;
        }
        read(session, "");
        if (!tables.isInspected()) {
            session.execute(
                    "UPDATE " + table + " SET max_id = max_id WHERE 1 = 0"); // fails without the right to update
        }
        largest = TableCatalog.largest(session, table, "max_id");
        if (largest < Long.MAX_VALUE) {
            log.warn(
                    "Table {} can allocate ids only up to {}, the largest number that its column max_id can hold. {}",
                    name,
                    largest,
                    remedy(session));
        }
        return this;
    }

    private String remedy(SqlSession session) {
        return "To allow more ids, run: " + session.dialect().kind().alterColumn(name, "max_id", "BIGINT NOT NULL");
    }

    /**
     * Checks that the row of a tag, if it exists, was written with the same settings as those of this client.
     *
     * @return the last ID of the tag in the other ID tables of this database, or 0
     * @throws IdUnavailableException if the settings differ, or if the IDs are used up
     */
    long requireMatchingSettings(SqlSession session, String tag) throws SQLException {
        var _ = find(session, tag).map(found -> numbering.next(tag, found.row(), 0));
        return others.last(session, tag);
    }

    @Override
    public Optional<IdRange> take(SqlSession session, String tag, long wanted, long startAbove, long limit)
            throws SQLException {
        Optional<Found> row = find(session, tag);
        if (row.isEmpty()) {
            boolean isDuplicate = !insert(session, tag, Math.max(startAbove, others.startOfNew(session, tag)));
            row = find(session, tag);
            if (isDuplicate && row.isEmpty() && read(session, tag).isEmpty()) {
                SequenceChecks.refuseNewTag(session, tag, table);
            }
        }
        if (row.isEmpty()) {
            throw notStored(session, tag);
        }
        Found found = row.get();
        Row skipped = found.origin().hasMoved() ? afterFailover(session, found, wanted, limit) : found.row();
        long next = numbering.next(tag, skipped, 0).from();
        long last = Math.max(startAbove, others.lastFrom(session, tag, next));
        Row before = last < next ? skipped : numbering.raised(skipped, last);
        IdRange range = next(session, tag, before, wanted);
        long maxId = numbering.maxIdAfter(before, range);
        if (!set(session, found, maxId, found.origin().after(maxId - before.maxId()))) {
            return Optional.empty();
        }
        if (found.origin().hasMoved()) {
            log.info(
                    "IDs '{}': the database has a new primary, which may lack the latest allocations. So max_id in table"
                            + " {} skips from {} to {}",
                    tag,
                    name,
                    found.row().maxId(),
                    skipped.maxId());
        }
        return Optional.of(range);
    }

    /** Returns the row as if the IDs that a failover may have lost were allocated. */
    private Row afterFailover(SqlSession session, Found found, long wanted, long limit) throws SQLException {
        Row row = found.row();
        long step = numbering.maxIdAfter(row, next(session, found.tag(), row, wanted)) - row.maxId();
        return new Row(
                row.maxId() + found.origin().skip(row, step, Math.min(limit, largest)), row.step(), row.version());
    }

    /**
     * Returns the next range. If the column {@code max_id} is too small for the wanted size, returns a range of the
     * normal size.
     *
     * @throws IdUnavailableException if the column is too small for that range too
     */
    private IdRange next(SqlSession session, String tag, Row row, long wanted) throws SQLException {
        IdRange range = numbering.next(tag, row, wanted);
        if (numbering.maxIdAfter(row, range) <= largest) {
            return range;
        }
        largest = TableCatalog.largest(session, table, "max_id"); // it may have been altered
        IdRange smallest = numbering.next(tag, row, 0);
        if (numbering.maxIdAfter(row, smallest) > largest) {
            throw tooLarge(session, tag, "its ids are used up: max_id is " + row.maxId());
        }
        return numbering.maxIdAfter(row, range) <= largest ? range : smallest;
    }

    private IdUnavailableException tooLarge(SqlSession session, String tag, String problem) {
        return IdUnavailableException.lasting(
                tag,
                problem + ", and the column max_id of table " + name + " cannot hold numbers above " + largest + ". "
                        + remedy(session));
    }

    @Override
    public boolean giveBack(SqlSession session, String tag, IdRange tail) throws SQLException {
        if (!numbering.takesBack()) {
            return false;
        }
        Found found = find(session, tag).orElse(null);
        return found != null
                && !found.origin().hasMoved() // a later range may have been allocated, and lost
                && found.row().maxId() == numbering.maxIdBefore(tail.to())
                && set(session, found, numbering.maxIdBefore(tail.from()), found.origin());
    }

    @Override
    public Optional<RangeCounter> counter(SqlSession session, String tag) throws SQLException {
        String store = "table " + name;
        try {
            Row row = find(session, tag).map(Found::row).orElse(null);
            if (row == null) {
                return Optional.empty();
            }
            IdRange next = next(session, tag, row, 0);
            long room = Math.min(largest, Long.MAX_VALUE - 1) - row.maxId();
            long ranges = room / (numbering.maxIdAfter(row, next) - row.maxId());
            return Optional.of(new RangeCounter(store, next.from(), ranges * next.size(), next.size()));
        } catch (IdUnavailableException e) {
            return Optional.of(RangeCounter.failed(store, e));
        }
    }

    private Optional<Found> find(SqlSession session, String tag) throws SQLException {
        List<Found> rows = read(session, tag).stream()
                .filter(found -> found.tag.equals(tag))
                .toList();
        if (rows.size() > 1) {
            throw ambiguous(tag, rows.size());
        }
        return rows.stream().findFirst();
    }

    private List<Found> read(SqlSession session, String tag) throws SQLException {
        return session.list(
                row -> new Found(
                        row.getString(1),
                        new Row(row.getLong(2), row.getLong(3), row.getLong(4)),
                        new CounterOrigin(row.getString(5), row.getString(6), row.getLong(7))),
                select,
                tag);
    }

    /** Inserts the first row of a tag. Returns false for a duplicate key, as when another client was faster. */
    private boolean insert(SqlSession session, String tag, long last) throws SQLException {
        Row fresh = numbering.fresh();
        long maxId = fresh.maxId() + numbering.skipping(last);
        if (maxId > largest) {
            largest = TableCatalog.largest(session, table, "max_id"); // it may have been altered
        }
        if (maxId > largest) {
            throw tooLarge(session, tag, "it must start above " + last);
        }
        try {
            session.waitingAtMost(LOCK_WAIT, () -> session.update(insert, tag, maxId, fresh.step()));
            return true;
        } catch (SQLException e) {
            if (!SqlErrors.isDuplicateKey(e)) {
                throw e;
            }
            return false;
        }
    }

    private boolean set(SqlSession session, Found found, long maxId, CounterOrigin origin) throws SQLException {
        String tag = found.tag();
        List<Long> version = versioned ? List.of(found.row().version()) : List.of();
        List<?> ofOrigin =
                hasOrigins ? Arrays.<@Nullable Object>asList(origin.writer(), origin.recentStep()) : List.of();
        int updated = session.waitingAtMost(
                LOCK_WAIT,
                () -> session.update(update, maxId, ofOrigin, tag, found.row().maxId(), version));
        if (updated > 1) {
            throw ambiguous(tag, updated);
        }
        return updated == 1;
    }

    /**
     * Creates the exception for a tag that has no row, although a row was just inserted. There are two possible
     * reasons:
     * <ul>
     * <li>The column's collation ignores case, and the row of a tag such as {@code Order} prevents a row for
     * {@code order}. The two tags must not share IDs.
     * <li>The column is too short, and MySQL without strict SQL mode has cut the tag.
     * </ul>
     */
    private IdUnavailableException notStored(SqlSession session, String tag) throws SQLException {
        String reason = read(session, tag).stream()
                .findFirst()
                .map(other -> "treats it as '" + other.tag + "', because the collation of column " + tagColumn
                        + " ignores case")
                .orElse("cannot store it, because column " + tagColumn + " is too short or has another character set");
        return new IdUnavailableException(
                Kind.NOT_CONFIGURED,
                tag,
                "table " + name + " " + reason
                        + ". Give the column the type that it has in Coordkit's own table, as"
                        + " id_generator-binary-mysql.sql does",
                null);
    }

    private IdUnavailableException ambiguous(String tag, int rows) {
        return new IdUnavailableException(
                Kind.NOT_CONFIGURED,
                tag,
                "table " + name + " has " + rows + " rows for this tag. Add a unique key on " + tagColumn,
                null);
    }

    private record Found(String tag, Row row, CounterOrigin origin) {}
}
