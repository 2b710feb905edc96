package io.coordkit.txn.twophase.internal.database;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.logging.Throttle;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableState;
import io.coordkit.jdbc.internal.SqlRetryPolicy;
import io.coordkit.jdbc.internal.xa.ControlConnections;
import io.coordkit.jdbc.internal.xa.JoinedPools;
import io.coordkit.jdbc.internal.xa.XaConnector;
import io.coordkit.jdbc.internal.xa.XaPool;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.coordinator.internal.OwnDatabase;
import io.coordkit.txn.internal.CallFailedException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.twophase.XaDatabase;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A database that one coordinator or participant uses. Begins branches there, prepares them, and commits or rolls them
 * back. Also completes branches that other processes began, and branches whose connection is lost. Thread-safe.
 */
public final class OpenDatabase implements OwnDatabase {
    private static final Logger log = LoggerFactory.getLogger(OpenDatabase.class);
    private static final int QUEUE = 100_000;
    private static final Duration BEYOND_ALL_LIMITS = Duration.ofDays(1);

    /** With a strict isolation level, even single statements may fail because of others. */
    private static final SqlRetryPolicy AFTER_CONFLICT =
            SqlRetryPolicy.afterFailures(Duration.ofSeconds(2), SqlFailureKind.CONFLICT::equals);

    private final String name;
    private final DatabaseRegistration registration;
    private final ControlConnections connections;
    private final AbandonedSessions abandoned;
    private final Throttle reclaims = new Throttle(Duration.ofMillis(5), System::nanoTime);
    private final Semaphore reclaiming = new Semaphore(1);
    private final OpenBranches open;
    private final PreparedBranches prepared;
    private final BranchPreparation preparation;
    private final BranchCompletion completion;
    private final ThreadPoolExecutor workers;
    private final JoinedPools pools;

    private OpenDatabase(
            XaDatabase database,
            String user,
            Optional<String> schema,
            CoordinatorOptions options,
            PartContext context) {
        this.name = database.name();
        XaConnector connector = new XaConnector(name, database.source(), database.answerTimeout());
        this.registration = new DatabaseRegistration(database, user, schema, connector, context);
        this.connections = new ControlConnections(connector);
        this.abandoned = new AbandonedSessions(name, connections);
        XaPool<PooledXa> pool = new XaPool<>(
                connector, session -> server().open(session, options), database.maxConnections(), database.patience());
        this.prepared = new PreparedBranches(name, registration, connections);
        this.open = new OpenBranches(name, registration, pool, abandoned, prepared);
        this.preparation = new BranchPreparation(name, open, prepared);
        this.completion = new BranchCompletion(name, registration, open, prepared);
        this.pools = new JoinedPools(name, database.source(), connections);
        this.workers = Threads.ofOpener().pool("coordkit-xa-" + name, database.maxConnections(), QUEUE);
    }

    /** Opens a database whose tables are where its connections find them. */
    public static OpenDatabase open(XaDatabase database, String user) {
        return open(database, user, Optional.empty());
    }

    /**
     * Opens a database.
     *
     * @param user the group that uses the same name for the database: all coordinators on one transaction log, or all
     *     participants
     * @param schema the setting for the schema of Coordkit's tables
     * @throws ConfigurationException if the database cannot keep the promises of two-phase commit
     * @throws BackendUnreachableException if the database does not answer
     */
    public static OpenDatabase open(XaDatabase database, String user, Optional<String> schema) {
        OpenDatabase opened = new OpenDatabase(database, user, schema, CoordinatorOptions.NONE, PartContext.alone());
        try {
            opened.register();
            return opened;
        } catch (RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    /**
     * Opens a database, even if it does not answer yet. Transactions that use it fail until a later call of
     * {@link #register} succeeds.
     *
     * @throws ConfigurationException if the database cannot keep the promises of two-phase commit
     */
    public static OpenDatabase openWhenAvailable(
            XaDatabase database,
            String user,
            Optional<String> schema,
            CoordinatorOptions options,
            PartContext context) {
        OpenDatabase opened = new OpenDatabase(database, user, schema, options, context);
        try {
            opened.register();
        } catch (BackendUnreachableException e) {
            log.warn(
                    "{}. The coordinator starts without it: until the database answers, transactions that use it fail,"
                            + " and its prepared branches keep their locks",
                    e.getMessage(),
                    e);
        } catch (RuntimeException e) {
            opened.close();
            throw e;
        }
        return opened;
    }

    /** Registers the database, unless it is already registered. See {@link DatabaseRegistration#complete}. */
    public void register() {
        registration.complete();
    }

    public boolean isRegistered() {
        return registration.isComplete();
    }

    /** Removes the registered name after a failed start. See {@link DatabaseRegistration#withdraw}. */
    public void withdrawName() {
        registration.withdraw(connections);
    }

    public String name() {
        return name;
    }

    /**
     * Returns the XA support for this kind of server.
     *
     * @throws TxnException if the database is not registered yet
     */
    public XaDialect server() {
        return registration.server();
    }

    public JoinedPools pools() {
        return pools;
    }

    /** The names that are stored in this database. */
    public ResourceName names() {
        return registration.names();
    }

    /** Whether the plain queries of a branch lock rows. See {@link DatabaseRegistration#isSerializable}. */
    public boolean isSerializable() {
        return registration.isSerializable();
    }

    /** Returns one of Coordkit's tables. Creates it if it does not exist, and checks it. */
    public TableState table(String table) throws SQLException {
        return ask(sql -> registration.table(sql, table));
    }

    /** Call this before the answer that an earlier write has succeeded. See {@link PreparedBranches#awaitReplicated}. */
    public void awaitReplicated() {
        prepared.awaitReplicated();
    }

    /** Whether the branch belongs to this coordinator or participant. See {@link DatabaseRegistration#isOurs}. */
    public boolean isOurs(BranchXid xid) {
        return registration.isOurs(xid);
    }

    /**
     * Begins a branch.
     *
     *
     * @param timeLeft the rest of the transaction's timeout; zero once it is over
     * @throws TxnException if no connection is free, or the database does not begin the branch in time
     */
    public XaBranch begin(BranchXid.Naming naming, BranchMode mode, Supplier<Duration> timeLeft) {
        return open.begin(naming, mode, timeLeft, null);
    }

    /** Begins a participant's branch, on a thread that no caller depends on. Only the limits of this database apply. */
    public XaBranch begin(BranchXid.Naming naming, boolean readOnly) {
        BranchMode mode = BranchMode.of(readOnly ? BranchMode.Access.READ_ONLY : BranchMode.Access.GUARDED);
        return open.begin(naming, mode, () -> BEYOND_ALL_LIMITS, this::reclaimConnections);
    }

    /**
     * Closes the connections of branches that another instance has ended. Behind a load balancer that is most of them,
     * and the scans would come too late. A branch that the list has missed stays prepared without its connection.
     * Only one thread asks at a time, because each question needs a connection beyond the pool.
     */
    private void reclaimConnections() {
        Set<BranchXid> ended = new HashSet<>(open.prepared());
        if (ended.isEmpty()
                || !server().preparedOutlivesConnection()
                || !reclaims.tryPass()
                || !reclaiming.tryAcquire()) {
            return;
        }
        try {
            inDoubt().forEach(ended::remove);
            ended.forEach(this::discard);
        } catch (TxnException e) {
            log.debug("Database '{}' cannot tell which connections are free again", name(), e);
        } finally {
            reclaiming.release();
        }
    }

    /** Rolls back a branch that is not prepared. See {@link OpenBranches#forget}. */
    public void forget(XaBranch branch) {
        open.forget(branch);
    }

    /** Commits the only branch of a transaction. See {@link OpenBranches#commitOnePhase}. */
    public void commitOnePhase(XaBranch branch) throws XAException {
        open.commitOnePhase(branch);
    }

    /** Rolls back a branch whose work is still running. See {@link OpenBranches#abort}. */
    public void abort(XaBranch branch) {
        open.abort(branch, workers);
    }

    /** Closes the connection of a branch. See {@link OpenBranches#discard}. */
    public void discard(XaBranch branch) {
        open.discard(branch);
    }

    /**
     * Closes this process's connection for a branch that another process has committed or rolled back. Does nothing if
     * there is no such connection, or if an XA call is running on it.
     */
    public void discard(BranchXid xid) {
        XaBranch branch = open.find(xid);
        if (branch != null && !branch.isBusy()) {
            open.discard(branch);
        }
    }

    /** Whether this process has the branch's connection. */
    public boolean holds(BranchXid xid) {
        return open.find(xid) != null;
    }

    /** The branches whose connections this process has. */
    public Collection<XaBranch> held() {
        return open.all();
    }

    /**
     * The branches whose connections this process keeps for the second phase: the prepared ones, and those that have
     * committed with the decision. If that phase runs elsewhere, a scan must close their connections.
     */
    public Set<BranchXid> heldPrepared() {
        return open.prepared();
    }

    @Override
    public CompletionStage<BranchReply> call(BranchCall call) {
        XaBranch held = open.find(call.gid(), call.payload());
        Supplier<BranchReply> answer = () -> {
            BranchXid xid = held == null ? BranchXid.of(call.gid(), call.payload()) : held.xid();
            return switch (call.operation()) {
                case TRY -> prepare(xid);
                case CONFIRM -> end(xid, true);
                case CANCEL -> end(xid, false);
                case CAN_COMMIT, PRE_COMMIT ->
                    throw new IllegalArgumentException(call + " is not supported by" + " databases");
            };
        };
        // A branch that has committed with the decision only gives its connection back.
        boolean isHere = held != null
                && !Thread.currentThread().isInterrupted() // the branch's lock would reject this thread
                && (call.operation() == Operation.TRY ? held.votesOnThisThread() : held.hasDecided());
        return isHere ? CompletableFuture.supplyAsync(answer, Runnable::run) : work(answer);
    }

    /** A call blocks only a thread that has asked for that; see {@link VotePlan#voter}. */
    @Override
    public boolean mayBlock() {
        return false;
    }

    /** Runs a task on one of the threads for this database. There are as many threads as connections. */
    public <T> CompletionStage<T> work(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, workers);
    }

    /** Prepares a branch. See {@link BranchPreparation#prepare}. */
    public BranchReply prepare(BranchXid xid) {
        return preparation.prepare(xid);
    }

    /** Commits or rolls back a branch. See {@link BranchCompletion#end(BranchXid, boolean)}. */
    public BranchReply end(BranchXid xid, boolean commit) {
        return completion.end(xid, commit);
    }

    /** Commits or rolls back a branch. See {@link BranchCompletion#end(BranchXid, boolean, Supplier)}. */
    public BranchReply end(BranchXid xid, boolean commit, Supplier<BranchReply> ifUnknown) {
        return completion.end(xid, commit, ifUnknown);
    }

    /** Commits or rolls back a branch in doubt. See {@link BranchCompletion#endInDoubt}. */
    public void endInDoubt(BranchXid xid, boolean commit) {
        completion.endInDoubt(xid, commit);
    }

    /** Lists the primary's prepared branches. See {@link PreparedBranches#list}. */
    public List<BranchXid> inDoubt() {
        return prepared.list(true);
    }

    /**
     * Finds the XA ID of a participant's branch; empty if the branch is not prepared. Asks the database only if this
     * process does not have the prepared branch.
     */
    public Optional<BranchXid> findPrepared(BranchName branch) {
        return findPrepared(branch, false);
    }

    /** As {@link #findPrepared(BranchName)}. For {@code ofPrimary}, see {@link PreparedBranches#list(boolean)}. */
    public Optional<BranchXid> findPrepared(BranchName branch, boolean ofPrimary) {
        return Stream.concat(open.prepared().stream(), Stream.of(0).flatMap(any -> prepared.list(ofPrimary).stream()))
                .filter(named(branch))
                .findFirst();
    }

    /** As {@link #findPrepared(BranchName)}, for a caller that then votes yes. See {@link PreparedBranches#findForVote}. */
    public Optional<BranchXid> findForVote(BranchName branch) {
        return open.prepared().stream().filter(named(branch)).findFirst().or(() -> prepared.findForVote(named(branch)));
    }

    private Predicate<BranchXid> named(BranchName branch) {
        return xid -> isOurs(xid) && BranchName.of(xid).equals(branch);
    }

    /** A query on one connection of the database. */
    @FunctionalInterface
    public interface Question<T> {
        T ask(Statements sql) throws SQLException;
    }

    /** Runs a query on a connection that has no branch. Retries it after a conflict with another transaction. */
    public <T> T ask(Question<T> question) throws SQLException {
        registration.requireComplete();
        return connections.run(free -> AFTER_CONFLICT.run(attempt -> question.ask(free)));
    }

    /** As {@link #ask}, but a failure is a {@link CallFailedException}. */
    public <T> T askUnchecked(Question<T> question) {
        try {
            return ask(question);
        } catch (SQLException e) {
            throw new CallFailedException("Database '" + name() + "' failed", e);
        }
    }

    /** Closes the connections, see {@link OpenBranches#close}. Prepared branches stay prepared. */
    @Override
    public void close() {
        open.close();
        connections.close();
        abandoned.close();
        workers.shutdown();
    }
}
