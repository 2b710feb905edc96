package io.coordkit.id.sql;

import io.coordkit.ConfigurationException;
import io.coordkit.CoordException.Kind;
import io.coordkit.id.IdRange;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.RangeGuarantee;
import io.coordkit.id.internal.RangeCounter;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.jdbc.internal.SqlSession;
import io.coordkit.sql.SqlErrors;
import java.sql.SQLException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Allocates ranges of IDs by auto-increment columns. Each tag has its own table, and each row inserted there stands for
 * one range. This is the scheme of Flickr's ticket servers (2010). Old rows are deleted, but never the newest one. Some
 * databases calculate the next number from the existing rows when they start, and would otherwise use old numbers
 * again.
 */
final class TicketTables implements RangeTable {
    /** A prime, so that its multiples also occur if the server skips numbers, as by {@code auto_increment_increment}. */
    private static final int DELETE_EVERY = 97;

    private static final String TICKET = "ticket";
    private static final String HARM = "Ids could repeat or descend";
    static final String TAGS = "id_ticket_tag";

    private final TableCatalog tables;
    private final QualifiedTable tags;
    private final int newStep;
    private final OtherCounters others;
    private final Map<String, Tickets> known = new ConcurrentHashMap<>();

    private TicketTables(TableCatalog tables, QualifiedTable tags, int newStep, OtherCounters others) {
        this.others = others;
        this.tables = tables;
        this.tags = tags;
        this.newStep = newStep;
    }

    /** @param create whether to create the list of tags if it does not exist */
    static SqlClient.Start<TicketTables> start(int newStep, boolean create) {
        return (session, tables) -> {
            QualifiedTable tags = create
                    ? tables.ensure(session, TAGS, TicketTables.class)
                    : tables.check(session, TAGS, TicketTables.class);
            // A table with the same number in another schema belongs to another list of tags.
            TicketTables opened = new TicketTables(
                    tables.firstOrBeside(tags), tags, newStep, new OtherCounters(tables, SqlRangeTable.AUTO_INCREMENT));
            if (tables.lacks(session, tags)) {
                return opened;
            }
            find(session, tags, ""); // fails without the right to read
            return opened;
        };
    }

    /** The row of one tag. The number of its table and the size of its ranges never change. */
    private record Tag(int id, long step) {
        String table() {
            return "id_ticket_" + id;
        }
    }

    private record Tickets(QualifiedTable table, long step) {}

    @Override
    public Set<RangeGuarantee> guarantees() {
        return EnumSet.of(RangeGuarantee.ASCENDING);
    }

    @Override
    public QualifiedTable table() {
        return tags;
    }

    @Override
    public Optional<IdRange> take(SqlSession session, String tag, long wanted, long startAbove, long limit)
            throws SQLException {
        Tickets tickets = known.get(tag);
        if (tickets == null) {
            tickets = open(session, tag, startAbove);
            known.put(tag, tickets);
        }
        Optional<Long> drawn = draw(session, tickets.table);
        if (drawn.isEmpty()) {
            known.remove(tag);
            SequenceChecks.refuseAsBehind(session, tag, tickets.table, TICKET, HARM);
            return Optional.empty(); // another node of a cluster has drawn the same number
        }
        long ticket = drawn.get();
        if (ticket > (Long.MAX_VALUE - 1) / tickets.step) {
            throw IdUnavailableException.lasting(
                    tag, "its ids are used up: " + ticket + " ranges of " + tickets.step + " ids have been allocated");
        }
        if (ticket % DELETE_EVERY == 0) {
            deleteOlder(session, tickets, ticket);
        }
        IdRange range = new IdRange((ticket - 1) * tickets.step + 1, ticket * tickets.step + 1);
        long last = Math.max(startAbove, others.lastFrom(session, tag, range.from()));
        if (last >= range.from()) {
            raise(session, tag, tickets.table, ticketOf(last, tickets.step));
            return Optional.empty();
        }
        return Optional.of(range);
    }

    /** The number of the range that contains this ID; 0 for the ID 0. */
    private static long ticketOf(long id, long step) {
        return -Math.floorDiv(-id, step);
    }

    /** Moves the table's counter past this ticket. */
    private static void raise(SqlSession session, String tag, QualifiedTable table, long ticket) throws SQLException {
        try {
            session.inTransaction(session.dialect().limitLockWait(LOCK_WAIT), () -> {
                session.dialect().skipNumbers(session, table, TICKET, ticket);
                return true;
            });
        } catch (SQLException e) {
            if (SqlErrors.isDuplicateKey(e)) {
                return;
            }
            if (OtherCounters.isTemporary(e)) {
                throw e;
            }
            throw IdUnavailableException.lasting(
                    tag,
                    "the counter of table " + table.shown() + " is below IDs that are in use, and could not be raised."
                            + " As the table's owner, restart its column ticket at " + (ticket + 1) + ". Cause: "
                            + SqlFailureKind.reason(e));
        }
    }

    /** Empty if the number is not new. The database may have moved to another server since the table was checked. */
    private static Optional<Long> draw(SqlSession session, QualifiedTable table) throws SQLException {
        try {
            return session.dialect().insertNumbered(session, table, TICKET);
        } catch (SQLException e) {
            if (!SqlErrors.isDuplicateKey(e)) {
                throw e;
            }
            return Optional.empty();
        }
    }

    @Override
    public boolean giveBack(SqlSession session, String tag, IdRange tail) {
        return false;
    }

    /** The next ID is greater if the database skips numbers. */
    @Override
    public Optional<RangeCounter> counter(SqlSession session, String tag) throws SQLException {
        Tag row = find(session, tags, tag).orElse(null);
        if (row == null) {
            return Optional.empty();
        }
        QualifiedTable table = tables.find(session, row.table());
        try {
            SequenceChecks.require(session, tag, table, TICKET, HARM);
        } catch (IdUnavailableException e) {
            return Optional.of(RangeCounter.failed("table " + table.shown(), e));
        }
        long newest = newest(session, table);
        long all = (Long.MAX_VALUE - 1) / row.step;
        long used = Math.min(newest, all);
        return Optional.of(
                new RangeCounter("table " + table.shown(), used * row.step + 1, (all - used) * row.step, row.step));
    }

    /** Returns the last ID that a tag of this list has allocated, or 0. */
    static long last(Statements sql, TableCatalog tables, QualifiedTable tags, String tag) throws SQLException {
        Tag row = find(sql, tags, tag).orElse(null);
        return row == null
                ? 0
                : Math.min(newest(sql, tables.firstOrBeside(tags), row), (Long.MAX_VALUE - 1) / row.step) * row.step;
    }

    /** Returns 0 if the tag's table is missing or empty. */
    private static long newest(Statements sql, TableCatalog tables, Tag row) throws SQLException {
        Optional<QualifiedTable> table = tables.existing(sql, row.table(), List.of(TICKET));
        return table.isPresent() ? newest(sql, table.get()) : 0;
    }

    private static long newest(Statements sql, QualifiedTable table) throws SQLException {
        return sql.one(found -> found.getLong(1), "SELECT MAX(ticket) FROM " + table);
    }

    private Tickets open(SqlSession session, String tag, long startAbove) throws SQLException {
        Optional<Tag> row = find(session, tags, tag);
        boolean isNew = row.isEmpty();
        if (isNew) {
            insertIfNew(session, "INSERT INTO " + tags + " (tag, step) VALUES (?, ?)", tag, newStep);
            row = find(session, tags, tag);
        }
        if (row.isEmpty()) {
            SequenceChecks.refuseNewTag(session, tag, tags);
        }
        Tag found = row.orElseThrow(() -> new IdUnavailableException(
                tag, "its row in the table id_ticket_tag was deleted during the call. Restore the row", null));
        long skipped = ticketOf(Math.max(startAbove, isNew ? others.startOfNew(session, tag) : 0), found.step);
        // Needed even if the row existed: the client that inserted it may have died before creating the table.
        try {
            String definition = session.dialect().numberedRows(TICKET, skipped + 1);
            QualifiedTable table = tables.create(session, found.table(), definition);
            SequenceChecks.require(session, tag, table, TICKET, HARM);
            return new Tickets(table, found.step);
        } catch (ConfigurationException e) {
            if (SqlFailureKind.of(e) == SqlFailureKind.READ_ONLY) {
                throw SqlFailureKind.cause(e).orElseThrow(); // the call can run again on another connection
            }
            throw new IdUnavailableException(Kind.NOT_CONFIGURED, tag, String.valueOf(e.getMessage()), e);
        }
    }

    private static void insertIfNew(SqlSession session, String insert, Object... values) throws SQLException {
        try {
            session.waitingAtMost(LOCK_WAIT, () -> session.update(insert, values));
        } catch (SQLException e) {
            if (!SqlErrors.isDuplicateKey(e)) {
                throw e;
            }
        }
    }

    private static Optional<Tag> find(Statements sql, QualifiedTable tags, String tag) throws SQLException {
        return sql.first(
                row -> new Tag(row.getInt(1), row.getLong(2)), "SELECT id, step FROM " + tags + " WHERE tag = ?", tag);
    }

    private static void deleteOlder(SqlSession session, Tickets tickets, long newest) throws SQLException {
        try {
            session.update("DELETE FROM " + tickets.table + " WHERE ticket < ?", newest);
        } catch (SQLException e) {
            if (!SqlErrors.isContention(e)) {
                throw e;
            }
        }
    }
}
