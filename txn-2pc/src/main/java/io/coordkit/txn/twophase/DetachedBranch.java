package io.coordkit.txn.twophase;

import io.coordkit.internal.concurrent.Backoff;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.jdbc.internal.xa.XaSession;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.internal.XaAccess;
import io.coordkit.txn.twophase.ThreePhaseRows.State;
import io.coordkit.txn.twophase.internal.database.BranchName;
import io.coordkit.txn.twophase.internal.database.BranchXid;
import io.coordkit.txn.twophase.internal.database.XaDialect;
import io.coordkit.txn.twophase.internal.database.XaErrors;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import javax.transaction.xa.XAException;

/**
 * A prepared branch, for a process that runs no coordinator. Thread-safe.
 *
 * @param database a database on whose server the branch is
 * @param sentName the coordinator's name for the branch's participant; empty if it is unknown
 * @param hasOurMark whether a participant has prepared the branch for this log
 */
record DetachedBranch(
        DetachedDatabases.Database database,
        BranchXid xid,
        Owner owner,
        String sentName,
        boolean hasOurName,
        boolean hasOurMark)
        implements XaAccess.Handle {
    private static final int ATTEMPTS = 20;
    private static final Backoff PAUSE = Backoff.between(Duration.ofMillis(400), Duration.ofMillis(600));

    /** Who has prepared the branch, by the owners that the database stores. */
    enum Owner {
        OUR_COORDINATORS,
        OTHER_COORDINATORS,
        PARTICIPANTS,
        UNKNOWN
    }

    XaAccess.Prepared shown() {
        boolean isOfCoordinator = owner == Owner.OUR_COORDINATORS;
        return new XaAccess.Prepared(
                database.name(),
                xid.gid(),
                isOfCoordinator ? xid.branch() : xid.number(),
                isOfCoordinator ? null : sentName,
                xid.coordinator().toString(),
                xid.deadline(),
                isOfCoordinator || (hasOurName && hasOurMark) ? "" : xid.home(),
                null,
                this);
    }

    @Override
    public boolean isOfAnotherLog() {
        return owner == Owner.OTHER_COORDINATORS
                || (!hasOurMark && !xid.coordinator().mark().isEmpty());
    }

    @Override
    public Optional<Boolean> storedOutcome() {
        return database.ask(false, session -> {
            Optional<QualifiedTable> rows = threePhaseRows(session);
            return rows.isEmpty()
                    ? Optional.empty()
                    : ThreePhaseRows.state(session, rows.get(), BranchName.of(xid))
                            .filter(State::isSettled)
                            .map(State::isCommit);
        });
    }

    private Optional<QualifiedTable> threePhaseRows(XaSession session) throws SQLException {
        return owner == Owner.PARTICIPANTS ? database.table(session, ThreePhaseRows.TABLE) : Optional.empty();
    }

    @Override
    public boolean end(boolean commit) {
        return database.ask(true, session -> {
            tellParticipant(session, commit);
            try {
                return end(XaDialect.of(session, database.writing()), session, commit);
            } catch (SQLException | XAException e) {
                throw XaErrors.unanswered(database.name(), commit ? "commit" : "rollback", xid, e);
            }
        });
    }

    /** In a three-phase commit, the participant could otherwise choose the opposite at the same time. */
    private void tellParticipant(XaSession session, boolean commit) throws SQLException {
        Optional<QualifiedTable> rows = threePhaseRows(session);
        if (rows.isPresent()
                && ThreePhaseRows.decide(session, rows.get(), BranchName.of(xid), commit)
                        .filter(state -> state.isAlone() && state.isCommit() != commit)
                        .isPresent()) {
            throw new TxnException(
                    xid + " was left as it is, because its participant has just chosen the opposite by itself", null);
        }
    }

    /** "No such branch" proves nothing while the server lists the branch, see {@code PreparedBranches}. */
    private boolean end(XaDialect server, XaSession session, boolean commit) throws SQLException, XAException {
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            if (ends(server, session, commit)) {
                return true;
            }
            if (!server.inDoubt(session).contains(xid)) {
                if (commit && session.dialect().isReadOnly(session)) {
                    throw XaErrors.readOnly(database.name());
                }
                return false;
            }
            if (attempt > 1) { // at first, its own connection may be ending the branch
                server.endHolder(session, xid);
            }
            PAUSE.pause(attempt);
        }
        throw new TxnException(
                "Database '" + database.name() + "' cannot end " + xid + ", because connection " + xid.connection()
                        + " still holds it. End that connection, and run this command again",
                null);
    }

    private boolean ends(XaDialect server, XaSession session, boolean commit) throws SQLException, XAException {
        try {
            return server.end(session, xid, commit);
        } catch (XAException e) {
            if (server.hadNothingToCommit(e)) {
                return true;
            }
            throw e;
        }
    }
}
