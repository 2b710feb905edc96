package io.coordkit.txn.twophase.internal.database;

import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.jdbc.internal.xa.ControlConnections;
import io.coordkit.jdbc.internal.xa.XaSession;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.spi.BranchReply;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.transaction.xa.XAException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the prepared branches of a database, and completes branches over another connection than their own.
 *
 * <p>The answer "no such branch" ({@code XAER_NOTA}) does not prove that a branch has ended. A server also gives this
 * answer while another connection holds the branch. A branch has ended only if the database does not list it any more.
 *
 * <p>After a switchover, the old primary does not list the branches of the new one. So "not listed" proves a commit only
 * if the same connection then finds the server writable. A rollback needs no proof, because a scan finds its branch
 * later. For the same reason, a rollback counts as done if a read-only server rejects it, as MariaDB does. Thread-safe.
 */
final class PreparedBranches {
    private static final Logger log = LoggerFactory.getLogger(PreparedBranches.class);

    private final String database;
    private final DatabaseRegistration registration;
    private final ControlConnections connections;

    /**
     * Branches that another connection still held at the first attempt to end them. That connection may be completing
     * them at this moment, so it is only ended at the second attempt.
     */
    private final Set<BranchXid> heldElsewhere = ConcurrentHashMap.newKeySet();

    /**
     * Branches whose commit failed with an error that may mean a rollback, each with that error. They are removed when
     * a later attempt succeeds.
     */
    private final Map<BranchXid, XAException> doubtfulCommits = new ConcurrentHashMap<>();

    PreparedBranches(String database, DatabaseRegistration registration, ControlConnections connections) {
        this.database = database;
        this.registration = registration;
        this.connections = connections;
    }

    /**
     * The prepared branches on the server, of all coordinators and participants.
     *
     * @param ofPrimary whether the caller takes a missing branch for committed or ended
     * @throws TxnException if the database does not answer, or if {@code ofPrimary} is set and the server is read-only
     */
    List<BranchXid> list(boolean ofPrimary) {
        return list(listed -> ofPrimary);
    }

    /**
     * Finds a branch for a duplicate prepare. A read-only server may have prepared it too late for its successor.
     *
     * @throws TxnException if the database does not answer, or if a read-only server lists the branch
     */
    Optional<BranchXid> findForVote(Predicate<BranchXid> wanted) {
        return list(listed -> listed.stream().anyMatch(wanted)).stream()
                .filter(wanted)
                .findFirst();
    }

    private List<BranchXid> list(Predicate<List<BranchXid>> needsPrimary) {
        try {
            List<BranchXid> listed = connections.run(free -> list(free, needsPrimary));
            heldElsewhere.retainAll(listed);
            return listed;
        } catch (SQLException | XAException e) {
            throw new TxnException(
                    "Database '" + database + "' did not list its prepared branches: " + XaErrors.reason(e), e);
        }
    }

    private List<BranchXid> list(XaSession free, Predicate<List<BranchXid>> needsPrimary)
            throws SQLException, XAException {
        List<BranchXid> listed = registration.server().inDoubt(free);
        if (needsPrimary.test(listed)
                && connections.isReadOnly(free)
                && !registration.names().acceptsWrites(free)) {
            throw XaErrors.readOnly(database);
        }
        return listed;
    }

    /**
     * Whether the server of a branch's connection accepts this account's writes. Asks on another connection, because
     * MariaDB rejects the probe on one that has a prepared branch. False if the address leads to another server by now.
     */
    boolean isWritableServerOf(PooledXa branch) throws SQLException {
        return connections.run(free -> branch.server().isOnSameServer(free, branch)
                && registration.names().acceptsWrites(free));
    }

    /** @throws TxnException if the database does not answer */
    boolean contains(BranchXid xid) {
        return list(false).contains(xid);
    }

    /**
     * Waits until a failover cannot undo what this process has seen. See {@link DatabaseRegistration#awaitReplicated}.
     *
     * @throws TxnException if the database does not confirm that
     */
    void awaitReplicated() {
        try {
            connections.run(registration::awaitReplicated);
        } catch (SQLException e) {
            throw new TxnException(
                    "Database '" + database + "' did not confirm that its standby has an earlier write: "
                            + XaErrors.reason(e),
                    e);
        }
    }

    /**
     * Commits or rolls back a prepared branch over another connection than its own.
     *
     * @param forcibly whether to end the connection that holds the branch, if it still holds the branch at the second
     *     attempt
     * @param unknown gives the answer if the database does not know the branch any more
     * @throws TxnException if the branch has not ended, or if that is unknown; call this method again
     */
    BranchReply settle(BranchXid xid, boolean commit, boolean forcibly, Supplier<BranchReply> unknown) {
        XaDialect server = registration.server();
        try {
            return connections.run(free -> {
                if (ends(free, xid, commit)) {
                    heldElsewhere.remove(xid);
                    return new BranchReply.Done();
                }
                if (!list(free, listed -> commit).contains(xid)) {
                    heldElsewhere.remove(xid);
                    if (commit) {
                        registration.awaitReplicated(free);
                    }
                    return unknown.get();
                }
                // Not at the first attempt: that connection may have begun other work by now.
                boolean released = !heldElsewhere.add(xid) && forcibly && server.endHolder(free, xid);
                throw new TxnException(
                        "Database '" + database + "' cannot end " + xid + " yet, because connection " + xid.connection()
                                + " still holds it" + (released ? "; that connection was just ended" : ""),
                        null);
            });
        } catch (XAException e) {
            if (XaErrors.isAgainstDecision(e, commit)) {
                return XaErrors.heuristic(xid, e);
            }
            throw XaErrors.unanswered(database, commit ? "commit" : "rollback", xid, e);
        } catch (SQLException e) {
            throw XaErrors.unanswered(database, commit ? "commit" : "rollback", xid, e);
        }
    }

    /**
     * Commits or rolls back a branch over the given connection. Returns false if the server does not know the branch
     * there.
     */
    private boolean ends(XaSession free, BranchXid xid, boolean commit) throws SQLException, XAException {
        XaDialect server = registration.server();
        try {
            boolean ended = server.end(free, xid, commit);
            if (ended) {
                doubtfulCommits.remove(xid);
            }
            return ended;
        } catch (XAException e) {
            noteDoubt(xid, commit, e);
            if (XaErrors.isAsDecided(e, commit)) {
                free.xa().forget(xid);
                return true;
            }
            if (commit && server.hadNothingToCommit(e)) {
                log.debug("{} had changed nothing and ended with its connection", xid);
                return true;
            }
            if (!commit && SqlFailureKind.of(e) == SqlFailureKind.READ_ONLY) {
                log.warn(
                        "{} is aborted, but the read-only server of database '{}' has rejected its rollback. {}",
                        xid,
                        database,
                        staysPrepared(xid));
                return true;
            }
            throw e;
        }
    }

    /** Tells the operator about a branch that a read-only server keeps. */
    static String staysPrepared(BranchXid xid) {
        return "It may stay prepared on that server, where its locks can block replication. Its XID is '" + xid.gid()
                + "','" + xid.qualifier() + "'," + xid.getFormatId()
                + ". If the server becomes a replica, and its primary has never had this branch, roll it back there";
    }

    /**
     * Remembers a failed commit if it may have rolled the branch back. MySQL then reports "check your data for
     * consistency".
     */
    void noteDoubt(BranchXid xid, boolean commit, XAException failure) {
        if (commit && failure.errorCode == XAException.XAER_RMERR) {
            doubtfulCommits.put(xid, failure);
        }
    }

    /** Returns the failure of an earlier commit that may have rolled the branch back; null if there was none. */
    @Nullable
    XAException doubt(BranchXid xid) {
        return doubtfulCommits.get(xid);
    }
}
