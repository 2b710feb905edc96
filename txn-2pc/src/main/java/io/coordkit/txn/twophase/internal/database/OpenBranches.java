package io.coordkit.txn.twophase.internal.database;

import io.coordkit.jdbc.internal.xa.XaPool;
import io.coordkit.txn.Payload;
import io.coordkit.txn.TxnException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.transaction.xa.XAException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The branches that run on connections of this process, from their first statement until they are committed or rolled
 * back. A connection returns to its pool only after its branch has ended. Thread-safe.
 */
final class OpenBranches {
    private static final Logger log = LoggerFactory.getLogger(OpenBranches.class);

    private final String database;
    private final DatabaseRegistration registration;
    private final XaPool<PooledXa> pool;
    private final AbandonedSessions abandoned;
    private final PreparedBranches prepared;
    private final ConcurrentMap<Key, XaBranch> open = new ConcurrentHashMap<>();

    /** An XA ID as the transaction log stores it. A call finds its branch by this key without parsing the ID. */
    private record Key(String gid, Payload qualifier) {
        static Key of(XaBranch branch) {
            return new Key(branch.xid().gid(), branch.payload());
        }
    }

    OpenBranches(
            String database,
            DatabaseRegistration registration,
            XaPool<PooledXa> pool,
            AbandonedSessions abandoned,
            PreparedBranches prepared) {
        this.database = database;
        this.registration = registration;
        this.pool = pool;
        this.abandoned = abandoned;
        this.prepared = prepared;
    }

    /**
     * Begins a branch, see {@link OpenDatabase#begin}. If the connection turns out to be lost, tries once more with
     * another one, because the pool does not check all connections.
     *
     * @param reclaim see {@link XaPool#borrow(Supplier, Runnable)}
     */
    XaBranch begin(BranchXid.Naming naming, BranchMode mode, Supplier<Duration> timeLeft, @Nullable Runnable reclaim) {
        registration.requireComplete();
        PooledXa connection = pool.borrow(timeLeft, reclaim);
        try {
            return begin(connection, naming, mode, timeLeft.get());
        } catch (XAException | SQLException e) {
            boolean isLost = !connection.session().isValid();
            pool.discard(connection);
            if (!isLost || timeLeft.get().isZero()) {
                throw notBegun(e);
            }
            log.debug("A connection to database '{}' was lost: {}", database, XaErrors.reason(e));
        }
        PooledXa other = pool.borrow(timeLeft, reclaim);
        try {
            return begin(other, naming, mode, timeLeft.get());
        } catch (XAException | SQLException e) {
            pool.discard(other);
            throw notBegun(e);
        }
    }

    private XaBranch begin(PooledXa connection, BranchXid.Naming naming, BranchMode mode, Duration timeLeft)
            throws XAException, SQLException {
        try {
            BranchXid xid = naming.name(connection.number()).ownedBy(registration.owner());
            XaBranch branch = XaBranch.begin(connection, xid, prepared, registration.marker(), mode, timeLeft);
            open.put(Key.of(branch), branch);
            return branch;
        } catch (RuntimeException e) {
            pool.discard(connection); // for example, if the XA ID would be too long
            throw e;
        }
    }

    private TxnException notBegun(Exception cause) {
        return new TxnException("Database '" + database + "' did not begin a branch: " + XaErrors.reason(cause), cause);
    }

    Collection<XaBranch> all() {
        return open.values();
    }

    @Nullable
    XaBranch find(BranchXid xid) {
        return find(xid.gid(), xid.payload());
    }

    @Nullable
    XaBranch find(String gid, Payload qualifier) {
        return open.get(new Key(gid, qualifier));
    }

    Set<BranchXid> prepared() {
        return open.values().stream()
                .filter(branch -> branch.isPrepared() || branch.hasDecided())
                .map(XaBranch::xid)
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Rolls back a branch. Does nothing if the branch has voted yes, because its transaction may already be decided.
     *
     * <p>The branch may have failed because its server is no longer the primary. So the server is asked whether it is
     * read-only. The branch's error cannot tell, because a write in a read-only branch fails in the same way.
     *
     * @return whether the server has confirmed the rollback
     */
    boolean forget(XaBranch branch) {
        if (branch.isPrepared()) {
            return false;
        }
        try {
            branch.rollback();
            release(branch, pool::isUsable);
            return true;
        } catch (XAException e) {
            log.debug("{}: its connection is closed, which rolls it back: {}", branch.xid(), XaErrors.reason(e));
            discard(branch);
            return false;
        }
    }

    /** Commits the only branch of a transaction, without a prepare. If that fails, the branch stays open. */
    void commitOnePhase(XaBranch branch) throws XAException {
        branch.commitOnePhase();
        release(branch);
    }

    /**
     * Rolls back a branch by closing its connection, even if a statement is running there. Does nothing if the work of
     * the branch has ended, because the branch may be prepared.
     */
    void abort(XaBranch branch, Executor threads) {
        if (branch.abort(threads)) {
            endOnServer(branch);
        }
    }

    private void endOnServer(XaBranch branch) {
        if (registration.server().runsOnAfterClose()) {
            abandoned.add(branch.connection());
        }
    }

    /** Returns the connection of a branch that has ended to the pool. */
    void release(XaBranch branch) {
        release(branch, connection -> true);
    }

    private void release(XaBranch branch, Predicate<PooledXa> isUsable) {
        if (open.remove(Key.of(branch), branch)) {
            if (branch.resetForReuse() && isUsable.test(branch.connection())) {
                pool.giveBack(branch.connection());
            } else {
                pool.discard(branch.connection());
            }
        }
    }

    /** Closes the connection of a branch and does not use it again, for example because its state is unknown. */
    void discard(XaBranch branch) {
        if (open.remove(Key.of(branch), branch)) {
            branch.revoke();
            if (branch.state().isUnprepared()) {
                endOnServer(branch);
            }
            pool.discard(branch.connection());
        }
    }

    /**
     * Closes the connections, so that other processes can complete the prepared branches. On H2, the connections of
     * prepared branches stay open, because closing them would roll the branches back.
     */
    void close() {
        open.values().forEach(branch -> {
            if (registration.server().preparedOutlivesConnection() || !branch.mayBePrepared()) {
                abort(branch, Runnable::run); // comes first, because discard waits for a running statement
                discard(branch);
            }
        });
        pool.close();
    }
}
