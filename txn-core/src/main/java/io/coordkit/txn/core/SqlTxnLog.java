package io.coordkit.txn.core;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.internal.sql.TableState;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.sql.SqlErrors;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.core.internal.DecisionLimit;
import io.coordkit.txn.core.internal.LogArguments;
import io.coordkit.txn.core.internal.LogRules;
import io.coordkit.txn.core.internal.TakeoverClaim;
import io.coordkit.txn.core.internal.sql.LeaseTable;
import io.coordkit.txn.core.internal.sql.LocalWorkAttempt;
import io.coordkit.txn.core.internal.sql.LogDatabase;
import io.coordkit.txn.core.internal.sql.LogTable;
import io.coordkit.txn.core.internal.sql.SharedDecisions;
import io.coordkit.txn.core.internal.sql.SqlClaims;
import io.coordkit.txn.core.internal.sql.SqlLogAccess;
import io.coordkit.txn.internal.LogAccess;
import io.coordkit.txn.internal.TxnNames;
import io.coordkit.txn.spi.CoordinatorLease;
import io.coordkit.txn.spi.TransactionalLog;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.slf4j.LoggerFactory;

/**
 * The transaction log in the tables {@code coordkit_txn_log} and {@code coordkit_txn_coordinator} of a PostgreSQL,
 * MySQL, MariaDB or H2 database.
 *
 * <p><b>Promised:</b> a decision that this log has returned is stored with all branches and payloads. Every process
 * that opens the same database finds it. A transaction is decided only once, by an INSERT with its global ID (gid) as
 * the primary key. Before the caller gets its answer, the decision takes one statement and one forced write to disk.
 * Under load, several decisions share that statement, except on H2. If
 * the application writes to the same database, its writes and the decision can be committed together, with a single
 * forced write.
 *
 * <p><b>Not promised:</b> the log is only as durable as its database. On MySQL and MariaDB, keep
 * {@code innodb_flush_log_at_trx_commit = 1}. The value 0 is rejected, and two-phase commit also rejects 2. PostgreSQL is rejected while
 * {@code synchronous_commit} is off. H2 is rejected unless {@code WRITE_DELAY=0} is set. H2 then survives a crash of
 * its process, but not of the machine. If an old backup is restored, decisions are lost that participants already know.
 *
 * <p>Finished transactions stay in the table until they are purged, so that another run with the same gid gets the same
 * outcome. If the database does not answer a statement within one minute, the call fails. A limit that the data source
 * sets itself has priority.
 *
 * <p>H2 writes about 20 KB for each decision, and reuses that space only after 45 s. So its file grows under load, and
 * shrinks only when the database is closed. {@code RETENTION_TIME} in the URL shortens the 45 s, in milliseconds. But a
 * power failure may then leave the file unreadable.
 *
 * <p>If the database's encoding lacks a character of an abort's reason, that reason is stored with {@code ?} in place
 * of each character outside ASCII.
 *
 * <p>Thread-safe. Does not close the data source.
 */
public final class SqlTxnLog implements TransactionalLog, LogAccess.Source {
    private final LogDatabase database;
    private final LogTable table;
    private final LeaseTable leases;
    private final DecisionLimit limit;
    private final LogAccess access;
    private final SharedDecisions decisions;

    private SqlTxnLog(SqlLogAccess tables, DecisionLimit limit) {
        this.database = tables.database();
        this.table = tables.table();
        this.leases = tables.leases();
        this.access = tables;
        this.limit = limit;
        this.decisions = new SharedDecisions(database, table, this::decide);
    }

    /**
     * Opens the log in a database. Connects at once and creates the tables if they do not exist. Adds the columns that an
     * existing table lacks, if it can; see {@code docs/production/tables.md}.
     *
     * @param dataSource preferably a pool, because each call takes a connection and returns it. A coordinator uses up
     *     to 32 connections at the same time, half of them for applications' local work. If the data source is a
     *     wrapper around a pool, local work is limited only by the size of that pool. With fewer connections, lengthy
     *     work can delay decisions. While a coordinator uses the log, the log keeps up to two reserved connections of a
     *     large pool; see {@code docs/production/pools.md}
     * @throws ConfigurationException if the database could lose acknowledged commits (H2 without {@code WRITE_DELAY=0},
     *     or PostgreSQL with {@code synchronous_commit} off), is not supported, or rejects the tables
     * @throws BackendUnreachableException if the database does not answer
     */
    public static TransactionalLog using(DataSource dataSource) {
        return open(dataSource, Optional.empty(), PartContext.alone());
    }

    /**
     * Opens the log like {@link #using(DataSource)}, with its tables in the given schema.
     *
     * @param schema an existing schema, which is a database on MySQL and MariaDB
     */
    public static TransactionalLog using(DataSource dataSource, String schema) {
        return open(dataSource, Optional.of(schema), PartContext.alone());
    }

    /** Internal: applications should not call this method. */
    public static TransactionalLog open(DataSource dataSource, Optional<String> schema, PartContext context) {
        SqlClient client = new SqlClient(dataSource, "The database of the transaction log", context);
        return client.start(schema, (session, tables) -> {
            TableCatalog.requireEmptyTexts(session);
            TableState found = tables.open(session, LogTable.NAME, SqlTxnLog.class);
            QualifiedTable log = found.table();
            QualifiedTable leases = tables.ensure(session, LeaseTable.NAME, SqlTxnLog.class);
            boolean hasFacts = SqlLogAccess.lackOfFacts(found).isEmpty();
            Optional<String> lack = SqlLogAccess.lackOfValue(found);
            lack.ifPresent(text -> LoggerFactory.getLogger(SqlTxnLog.class)
                    .warn(
                            "Transactions are logged without their {}, so the retry of a commit with a value throws. {}",
                            hasFacts ? "value" : "kind, abort code, trace and value",
                            text));
            Dialect dialect = session.dialect();
            Dialect.SizeLimit largest = dialect.largestValue(session);
            String url = String.valueOf(session.connection().getMetaData().getURL());
            return new SqlTxnLog(
                    new SqlLogAccess(
                            new LogDatabase(client, client.acceptsCallers(url)),
                            log,
                            hasFacts,
                            new LogTable(dialect, log, hasFacts, lack.isEmpty(), dialect.currentRole(session)),
                            new LeaseTable(dialect, leases, log, hasFacts)),
                    new DecisionLimit(largest.bytes(), largest.name()));
        });
    }

    @Override
    public CoordinatorLease join(String name, Duration lease) {
        TxnNames.coordinatorName(name);
        LogArguments.lease(lease);
        CoordinatorLease joined = database.inTransaction(
                "joining of coordinator '" + name + "'", session -> leases.join(session, name, lease));
        database.joined(joined.coordinator());
        return joined;
    }

    @Override
    public Optional<CoordinatorLease> renew(String coordinator, Duration lease) {
        TxnNames.coordinator(coordinator);
        LogArguments.lease(lease);
        Optional<CoordinatorLease> renewed = database.askIdempotent(
                "renewal of coordinator '" + coordinator + "'", session -> leases.renew(session, coordinator, lease));
        if (renewed.isEmpty()) {
            database.left(coordinator); // a replaced coordinator never leaves
        }
        return renewed;
    }

    @Override
    public void leave(String coordinator) {
        TxnNames.coordinator(coordinator);
        try {
            database.ask("leaving of coordinator '" + coordinator + "'", session -> leases.leave(session, coordinator));
        } finally {
            database.left(coordinator);
        }
    }

    @Override
    public Optional<String> tooLarge(List<TxnBranch> branches) {
        return limit.exceededBy(branches);
    }

    @Override
    public TxnRecord decide(TxnProposal proposal) {
        return decide(proposal, TxnFacts.NONE);
    }

    @Override
    public TxnRecord decide(TxnProposal proposal, TxnFacts facts) {
        return unlessTooLarge(proposal, facts, () -> write(proposal, facts));
    }

    @Override
    public CompletionStage<TxnRecord> decideAsync(TxnProposal proposal, TxnFacts facts, Executor blocking) {
        return decisions.decide(proposal, facts, blocking);
    }

    private TxnRecord write(TxnProposal proposal, TxnFacts facts) {
        String what = "decision " + proposal.decision() + " of '" + proposal.gid() + "'";
        SqlExecutor.Work<TxnRecord> insert = session -> table.decide(session, proposal, facts);
        return table.mayBlockDump(facts)
                ? LogDatabase.whileLocked(proposal, () -> database.askBriefly(what, insert))
                : database.ask(what, insert);
    }

    @Override
    public TxnRecord decide(TxnProposal commit, Work work) {
        return decide(commit, TxnFacts.NONE, work);
    }

    @Override
    public TxnRecord decide(TxnProposal commit, TxnFacts facts, Work work) {
        return unlessTooLarge(commit, facts, () -> write(commit, facts, work));
    }

    private TxnRecord write(TxnProposal commit, TxnFacts facts, Work work) {
        String what = "decision " + commit.decision() + " of '" + commit.gid() + "' with local work";
        LogDatabase.WithWork<TxnRecord> attempt =
                (runner, caller) -> new LocalWorkAttempt(database, table, commit, facts, work).decide(runner, caller);
        try {
            return database.askWithWork(what, work, attempt);
        } catch (TxnException e) {
            if (SqlErrors.isContention(e)) {
                throw new WorkFailedException(commit.gid(), e);
            }
            throw e;
        }
    }

    /**
     * Writes a decision. If the decision is too large for the database, writes an abort instead, because every further
     * attempt would fail.
     */
    private TxnRecord unlessTooLarge(TxnProposal proposal, TxnFacts facts, Supplier<TxnRecord> decision) {
        Optional<String> tooLarge = tooLarge(proposal.branches());
        if (tooLarge.isEmpty()) {
            try {
                return decision.get();
            } catch (TxnException e) {
                boolean exceeded =
                        !(e instanceof WorkFailedException) && SqlFailureKind.of(e) == SqlFailureKind.TOO_LARGE;
                if (proposal.branches().isEmpty() || !exceeded) {
                    throw e;
                }
                tooLarge =
                        Optional.of("its branches are too large for the log's database: " + SqlFailureKind.reason(e));
            }
        }
        DecisionLimit.Replacement replacement = DecisionLimit.replace(proposal, facts, tooLarge.get());
        return write(replacement.abort(), replacement.facts());
    }

    /**
     * Returns the decision; empty if the transaction is undecided. Also returns empty if the transaction's row is
     * locked, because its decision is then being committed. The participant asks again later.
     */
    @Override
    public Optional<TxnRecord> resolve(TxnProposal abort) {
        try {
            return database.askUnlessLocked(
                    "resolution of '" + abort.gid() + "'", session -> table.resolve(session, abort, leases));
        } catch (TxnException e) {
            if (SqlErrors.isContention(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    @Override
    public void finish(List<String> gids) {
        if (!gids.isEmpty()) {
            database.askIdempotent("end of " + gids.size() + " transactions", session -> table.finish(session, gids));
        }
    }

    @Override
    public Optional<TxnStatus> status(String gid) {
        TxnNames.gid(gid);
        return database.ask("state of '" + gid + "'", session -> table.status(session, gid));
    }

    @Override
    public List<TxnStatus> unfinished(int limit) {
        LogArguments.limit(limit);
        return database.ask("list of unfinished transactions", session -> table.unfinished(session, limit));
    }

    @Override
    public List<TxnStatus> list(Set<TxnState> states, Duration minAge, int limit) {
        LogArguments.limit(limit);
        return states.isEmpty()
                ? List.of()
                : database.ask("list of transactions", session -> table.list(session, states, minAge, limit));
    }

    @Override
    public void needAttention(String gid, String note) {
        TxnNames.gid(gid);
        database.ask("mark on '" + gid + "'", session -> table.needAttention(session, gid, LogRules.note(note)));
    }

    @Override
    public Optional<TxnRecord> retry(String gid, String coordinator) {
        TxnNames.gid(gid);
        TxnNames.coordinator(coordinator);
        return database.inTransaction("retry of '" + gid + "'", session -> leases.retry(session, coordinator, gid));
    }

    @Override
    public void finishByHand(String gid, String note) {
        TxnNames.gid(gid);
        database.ask("end by hand of '" + gid + "'", session -> table.finishByHand(session, gid, LogRules.note(note)));
    }

    @Override
    public int purge(Duration retention, int limit) {
        LogArguments.limit(limit);
        return database.ask("purge", session -> {
            leases.purge(session, retention);
            return table.purge(session, retention, limit);
        });
    }

    @Override
    public Optional<TxnRecord> find(String gid) {
        TxnNames.gid(gid);
        return database.ask("reading of '" + gid + "'", session -> table.find(session, gid));
    }

    @Override
    public Optional<TxnFacts> facts(String gid) {
        TxnNames.gid(gid);
        return database.ask("reading of '" + gid + "'", session -> table.facts(session, gid));
    }

    @Override
    public List<TxnRecord> claim(String coordinator, int limit) {
        return claim(TakeoverClaim.ofAll(coordinator), limit);
    }

    @Override
    public List<TxnRecord> claim(String coordinator, String kind, Predicate<TxnRecord> withoutKind, int limit) {
        return claim(new TakeoverClaim(coordinator, kind, withoutKind), limit);
    }

    private List<TxnRecord> claim(TakeoverClaim claim, int limit) {
        LogArguments.limit(limit);
        return new SqlClaims(database, table, leases, claim).next(limit);
    }

    @Override
    public Instant now() {
        return database.ask("question for its clock", leases::now);
    }

    /** Internal: the console calls this. */
    @Override
    public LogAccess access() {
        return access;
    }

    @Override
    public void close() {
        database.close();
    }
}
