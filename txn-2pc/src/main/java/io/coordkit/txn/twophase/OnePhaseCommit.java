package io.coordkit.txn.twophase;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.background.Purge;
import io.coordkit.txn.AbortCause;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.coordinator.internal.CoordinatorEngine;
import io.coordkit.txn.coordinator.internal.EarlierCommit;
import io.coordkit.txn.core.internal.participant.ConflictRefusals;
import io.coordkit.txn.twophase.internal.database.BranchXid;
import io.coordkit.txn.twophase.internal.database.DatabaseFailure;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import io.coordkit.txn.twophase.internal.database.XaBranch;
import io.coordkit.txn.twophase.internal.database.XaErrors;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import javax.transaction.xa.XAException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits transactions that use only one database, in one phase and without a vote. Their decision is a row in that
 * database, not in the transaction log. So to find an outcome or to abort a transaction, all databases must be asked
 * before the log. Thread-safe.
 */
final class OnePhaseCommit {
    private static final Logger log = LoggerFactory.getLogger(OnePhaseCommit.class);

    private final List<OpenDatabase> databases = new ArrayList<>();
    private final Map<OpenDatabase, OnePhaseOutcomes> outcomes = new ConcurrentHashMap<>();
    private final Map<OpenDatabase, Purge> purges = new ConcurrentHashMap<>();

    /**
     * Adds a database. Call this before any transaction runs.
     *
     * @throws ConfigurationException if the outcome table has wrong columns, or the account may not create it
     * @throws io.coordkit.BackendUnreachableException if the database does not answer any more
     */
    void add(OpenDatabase database) {
        databases.add(database);
        if (database.isRegistered()) {
            try {
                of(database);
            } catch (SQLException | ConfigurationException e) {
                throw DatabaseFailure.of(database.name(), e);
            }
        }
    }

    /**
     * Returns the outcomes that a database has stored. Creates their table at the first call that reaches the database.
     */
    private OnePhaseOutcomes of(OpenDatabase database) throws SQLException {
        OnePhaseOutcomes ready = outcomes.get(database);
        if (ready == null) {
            ready = OnePhaseOutcomes.open(database);
            outcomes.put(database, ready);
        }
        return ready;
    }

    /** @param isOwn whether the database has confirmed the commit of this very run */
    record Result(TxnStatus status, boolean isOwn) {}

    /**
     * Commits the only branch of a transaction together with the decision.
     *
     * @param value see {@link io.coordkit.txn.spi.TxnFacts#value}
     * @param coordinator finds the outcome if an earlier run of the same transaction used several databases
     * @return the transaction's outcome, from this commit or from an earlier run
     * @throws TxnException if the outcome is unknown
     */
    Result commit(OpenDatabase database, XaBranch branch, String value, CoordinatorEngine coordinator) {
        String gid = branch.xid().gid();
        String reason = "it was decided before";
        countRow(database);
        try {
            branch.finishBody(); // the transaction's body must not write after the outcome
            if (of(database).commit(branch.session(), gid, value)) {
                database.commitOnePhase(branch);
                return new Result(
                        new TxnStatus(gid, TxnState.COMMITTED, "", branch.xid().deadline(), false, ""), true);
            }
            database.forget(branch);
        } catch (SQLException | XAException | RuntimeException e) {
            database.discard(branch);
            reason = XaErrors.isConflict(e) // callers may show the reason to customers
                    ? ConflictRefusals.reason(database.name())
                    : "database '" + database.name() + "' did not commit it" + XaErrors.because(e);
            log.warn(
                    "{}: database '{}' did not commit it in one phase. Reading the outcome from that database. Cause: {}",
                    branch.xid(),
                    database.name(),
                    XaErrors.reason(e));
        }
        return new Result(standingOutcome(database, gid, reason, coordinator), false);
    }

    /** Returns the outcome after this run's commit has failed, or has met an earlier outcome. */
    private TxnStatus standingOutcome(OpenDatabase database, String gid, String reason, CoordinatorEngine coordinator) {
        TxnStatus here = abort(database, gid, reason);
        // An abort here only means that this database has not committed alone. The log may contain a decision.
        return here.state().isCommit() ? here : coordinator.outcome(gid).orElse(here);
    }

    /**
     * Returns the commit that one of the databases with these names has made alone.
     *
     * @throws TxnException if one of them does not answer
     */
    Optional<EarlierCommit> commitIn(Predicate<String> names, String gid) {
        return databases.stream()
                .filter(database -> names.test(database.name()))
                .flatMap(database -> read(database, gid, OnePhaseOutcomes::committedValue).stream())
                .map(value -> EarlierCommit.inOnePhase(gid, value))
                .findFirst();
    }

    /**
     * Stores an abort in the database, unless the transaction already has an outcome there. Returns the outcome. If a
     * commit is under way, waits for it.
     */
    private TxnStatus abort(OpenDatabase database, String gid, String reason) {
        countRow(database);
        return ask(database, gid, () -> {
            OnePhaseOutcomes rows = of(database);
            TxnStatus outcome = database.ask(sql -> rows.abort(sql, gid, reason));
            database.awaitReplicated();
            return outcome;
        });
    }

    /**
     * Returns the outcome of a transaction, and aborts the transaction if it has none. Asks the databases before the
     * transaction log, because one of them may be committing the transaction alone at this moment.
     *
     * @param coordinator asks the transaction log
     * @throws TxnException if a database or the log does not answer
     */
    TxnStatus resolve(String gid, String reason, CoordinatorEngine coordinator) {
        return prevent(gid, reason).orElseGet(() -> coordinator.resolve(gid));
    }

    /**
     * Makes sure that no database can commit the transaction alone any more.
     *
     * @return the commit, if a database has already committed the transaction alone
     * @throws TxnException if a database does not answer
     */
    Optional<TxnStatus> prevent(String gid, String reason) {
        return databases.stream()
                .map(database -> abort(database, gid, reason))
                .filter(status -> status.state().isCommit())
                .findFirst();
    }

    /**
     * Returns the commit of a transaction, if its only database has committed it in one phase, without the transaction
     * log. Changes nothing.
     *
     * @throws TxnException if a database does not answer
     */
    Optional<TxnStatus> committed(String gid) {
        return databases.stream()
                .flatMap(database -> stored(database, gid).stream())
                .filter(status -> status.state().isCommit())
                .findFirst();
    }

    /**
     * Returns the cause if a database has aborted the transaction alone because of a concurrent transaction.
     *
     * @throws TxnException if a database does not answer
     */
    Optional<AbortCause> conflict(String gid) {
        return databases.stream()
                .filter(database -> stored(database, gid)
                        .filter(status -> status.reason().equals(ConflictRefusals.reason(database.name())))
                        .isPresent())
                .findFirst()
                .filter(database -> committed(gid).isEmpty())
                .map(database -> new AbortCause(AbortCode.BUSY, database.name(), ""));
    }

    /**
     * Whether a branch that the database has listed as prepared may be a one-phase commit. The log must not be asked about
     * it, because it would store an abort. Asks only this database, so that the others may be down.
     */
    boolean mayBeCommittingAlone(OpenDatabase database, BranchXid xid) {
        return database.server().detachesBranches()
                && ask(database, xid.gid(), () -> {
                    OnePhaseOutcomes rows = of(database);
                    return database.ask(sql -> rows.isBeingWritten(sql, xid.gid()))
                            || !database.inDoubt().contains(xid); // the commit may just have ended
                });
    }

    /** @throws TxnException if the database does not answer */
    Optional<TxnStatus> stored(OpenDatabase database, String gid) {
        return read(database, gid, OnePhaseOutcomes::find);
    }

    /** Reads something from the row of a gid. */
    @FunctionalInterface
    private interface RowQuery<T> {
        Optional<T> read(OnePhaseOutcomes rows, Statements sql, String gid) throws SQLException;
    }

    private <T> Optional<T> read(OpenDatabase database, String gid, RowQuery<T> query) {
        return ask(database, gid, () -> {
            OnePhaseOutcomes rows = of(database);
            Optional<T> outcome = database.ask(sql -> query.read(rows, sql, gid));
            if (outcome.isPresent()) {
                database.awaitReplicated();
            }
            return outcome;
        });
    }

    /** Whether the branch's database has stored an outcome of an earlier run of the same transaction. */
    boolean hasOutcome(OpenDatabase database, XaBranch branch) {
        String gid = branch.xid().gid();
        if (database.isSerializable()) { // a query in the branch would lock the table's rows until phase two
            return stored(database, gid).isPresent();
        }
        try {
            branch.finishBody();
            return of(database).find(branch.session(), gid).isPresent();
        } catch (XAException e) { // the branch cannot be committed, and may reject queries
            return stored(database, gid).isPresent();
        } catch (SQLException e) {
            throw unanswered(database, gid, e);
        }
    }

    /** A question to a database. */
    @FunctionalInterface
    private interface Question<T> {
        T ask() throws SQLException;
    }

    private static <T> T ask(OpenDatabase database, String gid, Question<T> question) {
        try {
            return question.ask();
        } catch (SQLException e) {
            throw unanswered(database, gid, e);
        }
    }

    private static TxnException unanswered(OpenDatabase database, String gid, SQLException e) {
        return new TxnException(
                "Database '" + database.name() + "' did not tell the outcome of transaction '" + gid + "': "
                        + e.getMessage(),
                e);
    }

    /** Creates a purge of old outcomes for each database. */
    List<Purge> purges(Duration retention) {
        for (OpenDatabase database : databases) {
            purges.put(database, new Purge("Old outcomes of one-phase commits", System::nanoTime, () -> {
                OnePhaseOutcomes rows = outcomes.get(database);
                return rows == null ? 0 : database.askUnchecked(sql -> rows.purge(sql, retention));
            }));
        }
        return List.copyOf(purges.values());
    }

    private void countRow(OpenDatabase database) {
        Optional.ofNullable(purges.get(database)).ifPresent(purge -> purge.added(1));
    }
}
