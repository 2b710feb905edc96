package io.coordkit.txn.twophase;

import io.coordkit.CoordException;
import io.coordkit.internal.sql.CommitRisk;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.jdbc.internal.source.EmbeddedFiles;
import io.coordkit.jdbc.internal.xa.ControlConnections;
import io.coordkit.jdbc.internal.xa.XaConnector;
import io.coordkit.jdbc.internal.xa.XaSession;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.internal.LogAccess;
import io.coordkit.txn.internal.NamedLogs;
import io.coordkit.txn.internal.XaAccess;
import io.coordkit.txn.twophase.DetachedBranch.Owner;
import io.coordkit.txn.twophase.internal.database.BranchXid;
import io.coordkit.txn.twophase.internal.database.ResourceName;
import io.coordkit.txn.twophase.internal.database.XaDialect;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.transaction.xa.XAException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The databases of two-phase commit, for a process that runs no coordinator. Registers no database and creates no table.
 * Each call opens its own connections. Thread-safe.
 *
 * @param home the name of the transaction log
 * @param replaced the mark of a lost log that this log replaces
 */
record DetachedDatabases(List<Database> databases, String home, Optional<String> replaced, LogAccess log)
        implements XaAccess {
    private static final Logger logger = LoggerFactory.getLogger(DetachedDatabases.class);

    /** One database, with a source for reading and one for writing. They differ only for embedded databases. */
    record Database(XaDatabase reading, XaDatabase writing, Optional<String> schema) {
        String name() {
            return reading.name();
        }

        <T> T ask(boolean writes, ControlConnections.Task<T, XAException> task) {
            XaDatabase chosen = writes ? writing : reading;
            try (ControlConnections connections =
                    new ControlConnections(new XaConnector(name(), chosen.source(), chosen.answerTimeout()))) {
                return connections.run(task);
            } catch (SQLException | XAException e) {
                throw EmbeddedFiles.failure("Database '" + name() + "'", e);
            }
        }

        Optional<QualifiedTable> table(XaSession session, String name) throws SQLException {
            QualifiedTable table = TableCatalog.of(session, schema).find(session, name);
            return session.dialect().columns(session, table).isEmpty() ? Optional.empty() : Optional.of(table);
        }
    }

    @Override
    public Listing prepared() {
        String identity = log.identity();
        Map<BranchXid, DetachedBranch> branches = new LinkedHashMap<>();
        Map<String, CoordException> failures = new LinkedHashMap<>();
        for (Database database : databases) {
            try {
                // MySQL lists the branches of all databases of its server. The owner tells which database has a branch.
                for (DetachedBranch branch : database.ask(false, session -> list(database, session, identity))) {
                    if (branch.owner() != Owner.UNKNOWN || !branches.containsKey(branch.xid())) {
                        branches.put(branch.xid(), branch);
                    }
                }
            } catch (CoordException e) {
                failures.put(database.name(), e);
            }
        }
        return new Listing(branches.values().stream().map(DetachedBranch::shown).toList(), failures);
    }

    private List<DetachedBranch> list(Database database, XaSession session, String identity)
            throws SQLException, XAException {
        XaDialect server = XaDialect.of(session, database.reading());
        Optional<QualifiedTable> names = database.table(session, ResourceName.TABLE);
        List<DetachedBranch> branches = new ArrayList<>();
        for (BranchXid xid : server.inDoubt(session)) {
            Owner owner = Owner.UNKNOWN;
            String sentName = "";
            if (names.isPresent()) {
                ResourceName participants = ResourceName.in(session, server, names.get(), XaParticipant.USER);
                owner = owner(session, xid, ResourceName.in(session, server, names.get(), identity), participants);
                if (owner == Owner.PARTICIPANTS) {
                    sentName = participants
                            .participant(session, xid.participantCode())
                            .orElse("");
                }
            }
            boolean hasOurMark = hasOurMark(xid, identity);
            boolean hasOurName = xid.isDecidedBy(home) || (hasOurMark && xid.isDecidedBy(NamedLogs.UNNAMED));
            branches.add(new DetachedBranch(database, xid, owner, sentName, hasOurName, hasOurMark));
        }
        return branches;
    }

    private static Owner owner(XaSession session, BranchXid xid, ResourceName coordinators, ResourceName participants)
            throws SQLException {
        if (coordinators.storedOwner(session).equals(Optional.of(xid.owner()))) {
            return Owner.OUR_COORDINATORS;
        }
        if (participants.storedOwner(session).equals(Optional.of(xid.owner()))) {
            return Owner.PARTICIPANTS;
        }
        return coordinators.isOwnerOfAnotherUser(session, xid.owner()) ? Owner.OTHER_COORDINATORS : Owner.UNKNOWN;
    }

    /** Whether the branch has the mark of this log, or of the one that it replaces. */
    private boolean hasOurMark(BranchXid xid, String identity) {
        String mark = xid.coordinator().mark();
        return !mark.isEmpty() && (identity.startsWith(mark) || replaced.equals(Optional.of(mark)));
    }

    @Override
    public Optional<TxnStatus> committedAlone(String gid) {
        return firstCommit(false, (outcomes, session) -> outcomes.find(session, gid));
    }

    @Override
    public Optional<TxnStatus> preventAlone(String gid, String reason) {
        return firstCommit(true, (outcomes, session) -> {
            CommitRisk.warn(session.dialect().checkDurability(session, "of two-phase commit"), logger::warn);
            return Optional.of(outcomes.abort(session, gid, reason));
        });
    }

    @FunctionalInterface
    private interface Question {
        Optional<TxnStatus> ask(OnePhaseOutcomes outcomes, XaSession session) throws SQLException;
    }

    /** Only a database with a table of outcomes can commit alone. So a missing setting cannot hide such a commit. */
    private Optional<TxnStatus> firstCommit(boolean writes, Question question) {
        return databases.stream()
                .flatMap(database -> database
                        .<Optional<TxnStatus>>ask(writes, session -> {
                            Optional<QualifiedTable> table = database.table(session, OnePhaseOutcomes.TABLE);
                            return table.isEmpty()
                                    ? Optional.empty()
                                    : question.ask(new OnePhaseOutcomes(table.get()), session);
                        })
                        .stream())
                .filter(status -> status.state().isCommit())
                .findFirst();
    }
}
