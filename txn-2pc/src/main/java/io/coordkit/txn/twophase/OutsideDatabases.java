package io.coordkit.txn.twophase;

import io.coordkit.CoordException;
import io.coordkit.internal.sql.Table;
import io.coordkit.internal.sql.Tables;
import io.coordkit.jdbc.internal.EmbeddedFiles;
import io.coordkit.jdbc.internal.xa.ControlConnections;
import io.coordkit.jdbc.internal.xa.XaConnector;
import io.coordkit.jdbc.internal.xa.XaSession;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.internal.LogAccess;
import io.coordkit.txn.internal.XaAccess;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.transaction.xa.XAException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The databases of two-phase commit, for a process that runs no coordinator. Registers no database and creates no table.
 * Each call opens its own connections. Thread-safe.
 *
 * @param home the name of the transaction log
 */
record OutsideDatabases(List<Database> databases, String home, LogAccess log) implements XaAccess {
    private static final Logger logger = LoggerFactory.getLogger(OutsideDatabases.class);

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

        Optional<Table> table(XaSession session, String name) throws SQLException {
            Table table = Tables.of(session, schema).find(session, name);
            return session.dialect().columns(session, table).isEmpty() ? Optional.empty() : Optional.of(table);
        }
    }

    /**
     * What a database's server lists.
     *
     * @param coordinators the owner in the ids of this log's coordinators in this database; empty if there is none
     * @param sentNames the coordinators' names for this database's participants, for the branches that have one
     */
    private record Found(List<BranchXid> branches, Optional<String> coordinators, Map<BranchXid, String> sentNames) {}

    @Override
    public Listing prepared() {
        String identity = log.identity();
        Map<BranchXid, Prepared> branches = new LinkedHashMap<>();
        Map<String, CoordException> failures = new LinkedHashMap<>();
        for (Database database : databases) {
            try {
                Found found = database.ask(false, session -> list(database, session, identity));
                // MySQL lists the branches of all databases of its server. The owner tells which database has a branch.
                for (BranchXid xid : found.branches()) {
                    if (found.coordinators().equals(Optional.of(xid.owner()))) {
                        branches.put(xid, prepared(database, xid, null, ""));
                    } else if (found.sentNames().containsKey(xid) || !branches.containsKey(xid)) {
                        String other = isOfParticipant(xid, identity) ? "" : xid.home();
                        branches.put(
                                xid, prepared(database, xid, found.sentNames().getOrDefault(xid, ""), other));
                    }
                }
            } catch (CoordException e) {
                failures.put(database.name(), e);
            }
        }
        return new Listing(List.copyOf(branches.values()), failures);
    }

    private static Found list(Database database, XaSession session, String identity) throws SQLException, XAException {
        XaServer server = XaServer.of(session, database.reading());
        Optional<Table> names = database.table(session, ResourceName.TABLE);
        List<BranchXid> branches = server.inDoubt(session);
        if (names.isEmpty()) {
            return new Found(branches, Optional.empty(), Map.of());
        }
        Optional<String> schema = server.schemaName(session);
        return new Found(
                branches,
                new ResourceName(names.get(), schema, identity).storedOwner(session),
                sentNames(session, new ResourceName(names.get(), schema, XaParticipant.USER), branches));
    }

    private static Map<BranchXid, String> sentNames(
            XaSession session, ResourceName participants, List<BranchXid> branches) throws SQLException {
        Optional<String> owner = participants.storedOwner(session);
        Map<BranchXid, String> names = new HashMap<>();
        for (BranchXid xid : branches) {
            if (owner.equals(Optional.of(xid.owner()))) {
                participants.participant(session, xid.id().participantCode()).ifPresent(name -> names.put(xid, name));
            }
        }
        return names;
    }

    /** Whether a remote participant has prepared the branch for a coordinator of this log. */
    private boolean isOfParticipant(BranchXid xid, String identity) {
        String mark = xid.coordinator().mark();
        return !mark.isEmpty() && identity.startsWith(mark) && xid.isDecidedBy(home);
    }

    private static Prepared prepared(Database database, BranchXid xid, @Nullable String participant, String otherLog) {
        return new Prepared(
                database.name(),
                xid.gid(),
                participant == null ? xid.branch() : xid.number(),
                participant,
                xid.coordinator().toString(),
                xid.deadline(),
                otherLog,
                null);
    }

    @Override
    public Optional<TxnStatus> committedAlone(String gid) {
        return firstCommit(false, (outcomes, session) -> outcomes.find(session, gid));
    }

    @Override
    public Optional<TxnStatus> preventAlone(String gid, String reason) {
        return firstCommit(true, (outcomes, session) -> {
            session.dialect().requireDurable(session, "of two-phase commit", logger::warn);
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
                            Optional<Table> table = database.table(session, OnePhaseOutcomes.TABLE);
                            return table.isEmpty()
                                    ? Optional.empty()
                                    : question.ask(new OnePhaseOutcomes(table.get()), session);
                        })
                        .stream())
                .filter(status -> status.state().isCommit())
                .findFirst();
    }
}
