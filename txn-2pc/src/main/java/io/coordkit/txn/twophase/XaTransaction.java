package io.coordkit.txn.twophase;

import static io.coordkit.internal.framework.TransactionConnections.DEFAULT_ISOLATION;

import io.coordkit.CoordException.Kind;
import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.internal.framework.TransactionConnections;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.Remedy;
import io.coordkit.jdbc.internal.runner.CommitBlocker;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.TwoPhaseTransaction;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.coordinator.internal.CoordinatorEngine;
import io.coordkit.txn.coordinator.internal.EnlistedBranches;
import io.coordkit.txn.coordinator.internal.RunRequests;
import io.coordkit.txn.coordinator.internal.TxnStart;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.twophase.internal.database.BranchMode;
import io.coordkit.txn.twophase.internal.database.BranchXid;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import io.coordkit.txn.twophase.internal.database.XaBranch;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.jdbi.v3.core.Jdbi;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A transaction with two-phase commit. The application uses it only inside the transaction's body. After the body has
 * returned, the transaction accepts no new branches. Its public methods are thread-safe, but each connection is for
 * one thread at a time.
 */
final class XaTransaction implements TwoPhaseTransaction {
    private static final Logger log = LoggerFactory.getLogger(XaTransaction.class);

    /** Bounds the begin of a branch that has no timeout. The database's own limits are shorter. */
    private static final Duration UNTIMED = Duration.ofHours(1);

    private static final String RAISE_TIMEOUT = "On several databases, a transaction may take %s. For more, set timeout"
            + " of @Transactional, or spring.transaction.default-timeout";

    private final EnlistedBranches branches;
    private final CoordinatorEngine coordinator;
    private final Map<String, OpenDatabase> databases;
    private final TxnStart start;
    private final Supplier<Duration> timeLeft;
    private final AtomicInteger serial;
    private final TransactionConnections connections;
    private final Manner manner;

    /** Held while a branch is added, because its number is chosen before the wait for its connection. */
    private final ReentrantLock adding = new ReentrantLock();

    /** Its monitor guards all changes of the branches. There are none after {@link #close}. */
    private final Map<String, XaBranch> begun = new LinkedHashMap<>();

    private final Set<String> readOnly = new HashSet<>();
    private boolean rolledBack;
    private volatile boolean expired;
    private volatile boolean returned;
    private volatile boolean isVoting;

    /**
     * Who has begun a transaction.
     *
     * @param isManaged whether it is a framework, whose statements keep the limits of its pools
     * @param isReading whether that framework says that the transaction only reads
     * @param timesOneBranch whether the timeout also applies while there is only one branch
     */
    record Manner(boolean isManaged, boolean isReading, boolean timesOneBranch) {
        static final Manner OF_RUN = new Manner(false, false, true);
    }

    /** @param serial counts the branches of the coordinator */
    XaTransaction(
            String gid,
            CoordinatorEngine coordinator,
            Map<String, OpenDatabase> databases,
            TxnStart start,
            Supplier<Duration> timeLeft,
            AtomicInteger serial,
            TransactionConnections connections,
            Manner manner) {
        this.connections = connections;
        this.manner = manner;
        this.branches = new EnlistedBranches(gid, "two-phase", coordinator.participants());
        this.coordinator = coordinator;
        this.databases = databases;
        this.start = start;
        this.timeLeft = timeLeft;
        this.serial = serial;
    }

    @Override
    public String gid() {
        return branches.gid();
    }

    @Override
    public <Q> String enlist(ParticipantType<Q, Void> type, Q request) {
        String participant = type.name();
        byte[] payload = type.request().write(request);
        if (databases.containsKey(participant)) {
            throw new IllegalArgumentException(
                    "participant must be a remote participant, but '" + LogText.excerpt(participant)
                            + "' is a database: write to it by connection(\"" + participant + "\")");
        }
        return inTurn(() -> {
            synchronized (begun) {
                requireInBody();
                return branches.enlist(type, payload).branch().id();
            }
        });
    }

    private <T> T inTurn(Supplier<T> change) {
        adding.lock();
        try {
            return change.get();
        } finally {
            adding.unlock();
        }
    }

    private Optional<XaBranch> find(String resource) {
        synchronized (begun) {
            return Optional.ofNullable(begun.get(resource));
        }
    }

    @Override
    public void readOnly(String resource) {
        String name = database(resource).name();
        var unusedIsNew = inTurn(() -> {
            if (find(name).filter(branch -> !branch.isReadOnly()).isPresent()) {
                throw new IllegalStateException("Transaction '" + gid() + "' has already used database '"
                        + LogText.excerpt(resource) + "': call readOnly(...) before its first connection");
            }
            return readOnly.add(name);
        });
    }

    @Override
    public Connection connection(String resource) {
        return branch(resource, connections.isolation()).lent();
    }

    private XaBranch branch(String resource, int isolation) {
        return find(resource).orElseGet(() -> inTurn(() -> find(resource).orElseGet(() -> begin(resource, isolation))));
    }

    /** Returns the connection for a joining source, with the isolation level of its pool unless the code has set one. */
    Connection connection(JoiningSource source) throws SQLException {
        String resource = source.database();
        try {
            int ofPool = database(resource).pools().admit(source);
            if (ofPool == DEFAULT_ISOLATION || connections.isolation() != DEFAULT_ISOLATION) {
                return connection(resource);
            }
            XaBranch branch = branch(resource, ofPool);
            if (branch.isolation() != ofPool) {
                TransactionConnections.requireIsolation(branch.lent(), ofPool);
            }
            return branch.lent();
        } catch (TxnException e) {
            throw new SQLTransientConnectionException(e.getMessage(), "08001", e);
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new SQLFeatureNotSupportedException(e.getMessage(), CommitBlocker.NOT_SUPPORTED, e);
        }
    }

    TransactionConnections connections() {
        return connections;
    }

    /** Whether the data source leads to one of the coordinator's databases. False for those that do not answer. */
    boolean hasDatabaseOf(DataSource source) {
        return databases.values().stream().anyMatch(database -> {
            try {
                return database.isRegistered() && database.pools().isReachedBy(source);
            } catch (SQLException e) {
                log.debug("A data source could not be compared with database '{}'", database.name(), e);
                return false;
            }
        });
    }

    /** The same as {@link XaDatabase#jdbi(TwoPhaseTransaction)}. */
    public Jdbi jdbi(XaDatabase database) {
        return database.jdbi(this);
    }

    boolean belongsTo(CoordinatorEngine engine) {
        return coordinator.equals(engine);
    }

    boolean hasDatabase(String resource) {
        return databases.containsKey(resource);
    }

    private OpenDatabase database(String resource) {
        OpenDatabase database = databases.get(resource);
        if (database == null) {
            throw new IllegalArgumentException(
                    "This service has no database '" + LogText.excerpt(resource) + "' for two-phase commits, only "
                            + databases.keySet().stream().sorted().toList() + ". " + Remedy.addXaDatabase(resource));
        }
        return database;
    }

    private XaBranch begin(String resource, int isolation) {
        OpenDatabase database = database(resource);
        if (start.terms().isThreePhase()) {
            throw new IllegalStateException(
                    "Transaction '" + gid() + "' is a three-phase commit, which databases do" + " not support: reach '"
                            + LogText.excerpt(resource) + "' by a remote participant, or commit in two phases");
        }
        requireOpen();
        String number = Integer.toString(branches.next());
        XaBranch branch;
        try {
            branch = database.begin(
                    connection -> BranchXid.of(
                            gid(),
                            number,
                            start.deadline(),
                            connection,
                            serial.incrementAndGet(),
                            coordinator.home(),
                            coordinator.name()),
                    new BranchMode(access(resource), isolation, manner.isManaged()),
                    isUntimed() && begun.isEmpty() ? () -> UNTIMED : timeLeft);
        } catch (TxnException e) {
            throw isOverdue() ? new TxnException(Kind.REFUSED, outOfTime() + ". " + e.getMessage(), e) : e;
        }
        synchronized (begun) {
            // While this thread waited for the connection. The timer has passed over a transaction with only one
            // branch.
            boolean isLate = !begun.isEmpty() && isUntimed() && isOverdue();
            if (expired || returned || isLate) {
                database.discard(branch);
                requireOpen();
                throw new TxnException(Kind.REFUSED, outOfTime(), null);
            }
            begun.put(resource, branch);
            branches.add(new TxnBranch(branch.xid().branch(), resource, branch.payload()));
        }
        connections.add(branch.lent());
        return branch;
    }

    private BranchMode.Access access(String resource) {
        if (readOnly.contains(resource)) {
            return BranchMode.Access.READ_ONLY;
        }
        return manner.isReading() ? BranchMode.Access.READING : BranchMode.Access.WRITING;
    }

    private boolean isUntimed() {
        return !manner.timesOneBranch() && begun.size() <= 1;
    }

    TxnStart start() {
        return start;
    }

    /** The rest of the timeout; zero once it has passed. */
    Duration timeLeft() {
        return timeLeft.get();
    }

    /** Whether the timeout has passed. */
    boolean isOverdue() {
        return timeLeft.get().isZero();
    }

    /** Whether {@link #connection} has returned this connection. */
    @SuppressWarnings("ReferenceEquality") // a connection that was taken back may reject equals
    boolean hasLent(Connection connection) {
        synchronized (begun) {
            return begun.values().stream().anyMatch(branch -> branch.lent() == connection);
        }
    }

    String outOfTime() {
        return "Transaction '" + gid() + "' has run out of time" + remedy();
    }

    private String remedy() {
        return manner.timesOneBranch()
                ? ""
                : ". " + RAISE_TIMEOUT.formatted(LogText.duration(start.terms().timeout()));
    }

    private void requireOpen() {
        if (expired) {
            throw new TxnException(Kind.REFUSED, outOfTime(), null);
        }
        requireInBody();
    }

    private void requireInBody() {
        if (returned) {
            throw new IllegalStateException(
                    "Transaction '" + gid() + "' takes no more branches: its body has returned");
        }
    }

    /**
     * Records the failure of a transaction that began inside the body of this one and joined it. This transaction is
     * then rolled back, too.
     */
    void fail(String joined, Throwable cause) {
        branches.fail(joined, cause);
    }

    /** @throws TxnException if a transaction that had joined this one has failed */
    void requireNoJoinedFailure() {
        branches.requireNoJoinedFailure();
    }

    /** Rejects new branches, also if the body has kept a reference to this transaction. Thread-safe. */
    void close() {
        synchronized (begun) {
            returned = true;
        }
    }

    /** Accepts no more branches, and returns all of them. */
    List<TxnBranch> endBranches() {
        return branches.end();
    }

    /** The branches in the coordinator's own databases. Call this after {@link #close}. */
    List<XaBranch> inDatabases() {
        return List.copyOf(begun.values());
    }

    /** Notes that the branches are left to their votes. */
    void beginVoting() {
        isVoting = true;
    }

    /**
     * Whether a branch has been left to the prepares, and its XA end has not been answered yet. {@link #expire} must still
     * run then, or a silent server would keep the branch's locks beyond the timeout.
     */
    boolean awaitsXaEnd() {
        return isVoting
                && begun.entrySet().stream()
                        .anyMatch(each -> each.getValue().isActive()
                                && database(each.getKey()).holds(each.getValue().xid()));
    }

    /**
     * Whether one of the transaction's databases has stored an outcome of an earlier run with the same global ID (gid).
     */
    boolean hasOnePhaseOutcome(OnePhaseCommit onePhase) {
        return begun.entrySet().stream()
                .anyMatch(each -> onePhase.hasOutcome(database(each.getKey()), each.getValue()));
    }

    /** The databases and remote participants that have a branch, without the databases that were declared read-only. */
    Set<String> writers() {
        synchronized (begun) {
            return branches.branches().stream()
                    .map(TxnBranch::participant)
                    .filter(name -> find(name).filter(XaBranch::isReadOnly).isEmpty())
                    .collect(Collectors.toSet());
        }
    }

    /** The requests to the remote participants. */
    RunRequests requests() {
        synchronized (begun) {
            return branches.requests(databases::containsKey);
        }
    }

    /** The only branch of a transaction. */
    record OnlyBranch(OpenDatabase database, XaBranch branch) {}

    /**
     * Returns the only branch of the transaction. Returns empty if there are more branches, or if the only one is
     * read-only or belongs to a remote participant.
     */
    Optional<OnlyBranch> onlyBranch() {
        return branches.next() == 2
                ? begun.entrySet().stream()
                        .filter(each -> !each.getValue().isReadOnly())
                        .map(each -> new OnlyBranch(database(each.getKey()), each.getValue()))
                        .findFirst()
                : Optional.empty();
    }

    /** Rolls back all branches. Call this only before any of them was asked to prepare. Idempotent. */
    void rollback() {
        if (!rolledBack) {
            rolledBack = true;
            begun.forEach((resource, branch) -> database(resource).forget(branch));
        }
    }

    /**
     * Rolls back the transaction by closing all its connections, because its timeout has passed. The transaction's
     * body, or work that it has left running, has taken too long. A branch whose XA end has succeeded is
     * left to the coordinator. Idempotent. Thread-safe.
     */
    void expire() {
        synchronized (begun) {
            if (expired || isUntimed() || (isVoting && !awaitsXaEnd())) {
                return;
            }
            expired = true;
            log.warn(
                    "Transaction '{}' is rolled back and its connections are closed: its timeout of {} ms has passed."
                            + " Its body, work that the body has left running, or a database took too long{}",
                    gid(),
                    start.terms().timeout().toMillis(),
                    remedy());
            begun.forEach((resource, branch) -> database(resource).abort(branch));
        }
    }
}
