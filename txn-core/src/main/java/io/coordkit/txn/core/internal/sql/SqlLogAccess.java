package io.coordkit.txn.core.internal.sql;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.sql.CommitRisk;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.StatementSetting;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.internal.sql.TableState;
import io.coordkit.jdbc.internal.SqlSession;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.core.internal.LogLocation;
import io.coordkit.txn.core.internal.LogRules;
import io.coordkit.txn.core.internal.StateCodes;
import io.coordkit.txn.internal.LogAccess;
import io.coordkit.txn.internal.StuckTransactions;
import io.coordkit.txn.internal.TxnEntry;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnRecord;
import io.coordkit.txn.spi.UnreadableEntryException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves operators from the log's table. A scan follows the index that recovery uses, so its cost does not depend on
 * the number of earlier rows. A change locks its row, and compares it with what the operator saw. Thread-safe.
 */
public record SqlLogAccess(
        LogDatabase database, QualifiedTable log, boolean hasFacts, LogTable table, LeaseTable leases)
        implements LogAccess {
    private static final Logger logger = LoggerFactory.getLogger(SqlLogAccess.class);

    /** Drivers keep a whole result in memory. So a scan reads larger branches one row at a time. */
    private static final int SMALL_BYTES = 2_048;

    /**
     * Finds the tables of any release. Creates and changes nothing, and needs only the right to read the log's table.
     *
     * @throws ConfigurationException if there is no such table
     */
    static SqlLogAccess find(LogDatabase database, Statements sql, Optional<String> schema) throws SQLException {
        Dialect dialect = sql.dialect();
        TableCatalog tables = TableCatalog.of(sql, schema);
        QualifiedTable log = tables.find(sql, LogTable.NAME);
        TableState found = TableState.read(sql, log, SqlTxnLog.class);
        if (!found.isUsable()) {
            throw new ConfigurationException("The table " + log + " does not exist, or the account may not read it."
                    + " Check the settings log and schema. The application creates the table at its first start");
        }
        boolean hasFacts = lackOfFacts(found).isEmpty();
        return new SqlLogAccess(
                database,
                log,
                hasFacts,
                new LogTable(dialect, log, hasFacts, false, StatementSetting.NONE),
                new LeaseTable(dialect, tables.find(sql, LeaseTable.NAME), log, hasFacts));
    }

    /** Says why the log's table cannot store {@link TxnFacts}, and what to do. Empty if it can. */
    public static Optional<String> lackOfFacts(TableState log) {
        return Stream.of(LogRow.FACTS.split(", ", -1))
                .flatMap(column -> log.lack(column).stream())
                .findFirst();
    }

    /** Says why the log's table cannot store {@link TxnFacts#value}, and what to do. Empty if it can. */
    public static Optional<String> lackOfValue(TableState log) {
        return lackOfFacts(log).or(() -> log.lack(LogRow.VALUE));
    }

    @Override
    public Instant now() {
        return database.ask("question for its clock", leases::now);
    }

    /** Asks where the log is now. Empty, without a round trip, if no branch could commit with a decision there. */
    public Optional<LogLocation> location() {
        Dialect dialect = table.dialect();
        if (dialect.identityExpression().isEmpty() && !isOnMySql()) {
            return Optional.empty();
        }
        return Optional.of(
                new LogLocation(database.askIdempotent("question for its database", dialect::identity), log.schema()));
    }

    /** MariaDB counts too. */
    public boolean isOnMySql() {
        return table.dialect().namedLockQuery().isPresent();
    }

    /** Whether a session on the log's server holds this named lock. False unless that server is MySQL or MariaDB. */
    public boolean seesNamedLock(String name) {
        Optional<String> query = table.dialect().namedLockQuery();
        return query.isPresent()
                && database.askIdempotent(
                        "question for its server", sql -> sql.one(row -> row.getBoolean(1), query.get(), name));
    }

    /** Lets the tools in other processes see why the calls of a transaction fail, while its coordinator retries them. */
    public void noteFailures(TxnRecord transaction, String note) {
        database.ask(
                "note on '" + transaction.gid() + "'",
                session -> table.noteFailures(session, transaction, LogRules.note(note)));
    }

    /** An entry of a scan, and whether its branches were small enough to come with it. */
    private record Scanned(TxnEntry entry, boolean isWhole) {}

    @Override
    public List<TxnEntry> scan(Scan scan) {
        String query = select("CASE WHEN OCTET_LENGTH(branches) <= " + SMALL_BYTES + " THEN branches END AS branches")
                + " WHERE state = " + StateCodes.code(scan.state())
                + (scan.onlyAttention() ? " AND (attention = 1 OR format <> " + LogRow.FORMAT + ")" : "")
                + " AND decided_ms BETWEEN ? AND ? AND (decided_ms > ? OR gid > ?)"
                + " ORDER BY state, decided_ms, gid LIMIT " + scan.limit();
        long from = scan.after().decidedMillis();
        List<?> arguments = List.of(
                from, scan.decidedBy().toEpochMilli(), from, scan.after().gid());
        return database.ask("list of transactions", session -> {
            List<TxnEntry> entries = new ArrayList<>();
            for (Scanned row : session.list(this::scanned, query, arguments)) {
                TxnEntry entry = row.entry();
                entries.add(row.isWhole() ? entry : withBranches(session, entry));
            }
            return entries;
        });
    }

    private Scanned scanned(ResultSet row) throws SQLException {
        return row.getBytes("branches") == null
                ? new Scanned(TxnEntry.of(LogRow.status(row), ""), false)
                : new Scanned(entry(row), true);
    }

    /** An entry that has changed meanwhile keeps its position in the scan. */
    private TxnEntry withBranches(Statements sql, TxnEntry entry) throws SQLException {
        return read(sql, entry.gid(), "")
                .filter(now -> now.status().decided().equals(entry.status().decided()))
                .orElse(entry);
    }

    private String select(String branches) {
        return "SELECT " + LogRow.STATUS + ", format, epoch, coordinator, deadline_ms, " + branches
                + (hasFacts ? ", " + LogRow.FACTS : "") + " FROM " + log;
    }

    private Optional<TxnEntry> read(Statements sql, String gid, String lock) throws SQLException {
        return sql.first(this::entry, select("branches") + " WHERE gid = ?" + lock, gid);
    }

    private TxnEntry entry(ResultSet row) throws SQLException {
        TxnStatus status = LogRow.status(row);
        try {
            return TxnEntry.of(status, LogRow.record(row), hasFacts ? LogRow.facts(row) : TxnFacts.NONE);
        } catch (UnreadableEntryException | IllegalArgumentException e) { // one damaged row must not hide the others
            return TxnEntry.of(status, String.valueOf(e.getMessage()));
        }
    }

    @Override
    public List<StuckTransactions> stuck() {
        return database.ask("count of transactions", new StuckCounts(log)::count);
    }

    @Override
    public Optional<TxnEntry> find(String gid) {
        return database.ask("reading of '" + gid + "'", session -> read(session, gid, ""));
    }

    @Override
    public List<TxnBranch> branches(String gid) {
        return database.ask(
                        "reading of '" + gid + "'",
                        session -> session.first(LogRow::record, select("branches") + " WHERE gid = ?", gid))
                .map(TxnRecord::branches)
                .orElse(List.of());
    }

    @Override
    public Set<String> retry(List<TxnEntry> seen) {
        Set<String> retried = new HashSet<>();
        for (TxnEntry entry : seen) {
            if (database.inTransaction(
                    "retry of '" + entry.gid() + "'",
                    session -> isUnchanged(session, entry)
                            && leases.retry(session, NOBODY, entry.gid()).isPresent())) {
                retried.add(entry.gid());
            }
        }
        return retried;
    }

    @Override
    public boolean finish(TxnEntry seen, String note) {
        // PostgreSQL ends a transaction at its first failure, so the choice of the text is made outside of it.
        return database.ask(
                "end by hand of '" + seen.gid() + "'",
                session -> LogTable.withStorable(
                        LogRules.note(note),
                        text -> session.inTransaction(() ->
                                isUnchanged(session, seen) && table.finishExactly(session, seen.gid(), text) == 1)));
    }

    private boolean isUnchanged(SqlSession session, TxnEntry seen) throws SQLException {
        return read(session, seen.gid(), " FOR UPDATE")
                .filter(now -> now.version().equals(seen.version()))
                .isPresent();
    }

    @Override
    public TxnStatus abort(String gid, String reason) {
        return database.ask("abort of '" + gid + "'", session -> {
            CommitRisk.warn(session.dialect().checkDurability(session, "of the transaction log"), logger::warn);
            table.decide(session, LogAccess.aborting(gid, reason, leases.now(session)), FORCED);
            return table.status(session, gid).orElseThrow();
        });
    }
}
