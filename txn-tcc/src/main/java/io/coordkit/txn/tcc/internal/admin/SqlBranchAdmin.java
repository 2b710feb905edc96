package io.coordkit.txn.tcc.internal.admin;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableState;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.pool.ConnectionUse;
import io.coordkit.jdbc.internal.timeout.StatementTimeouts;
import io.coordkit.txn.BranchAdmin;
import io.coordkit.txn.BranchDetails;
import io.coordkit.txn.Payload;
import io.coordkit.txn.TxnAdmin;
import io.coordkit.txn.core.internal.participant.BranchTurns;
import io.coordkit.txn.core.internal.participant.SettledResults;
import io.coordkit.txn.internal.AttentionCause;
import io.coordkit.txn.internal.BranchAdmins;
import io.coordkit.txn.internal.OpenBranch;
import io.coordkit.txn.internal.PayloadSize;
import io.coordkit.txn.internal.StoredValues;
import io.coordkit.txn.internal.TxnCommands;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.internal.table.BranchAdvice;
import io.coordkit.txn.tcc.internal.table.BranchKey;
import io.coordkit.txn.tcc.internal.table.BranchNotes.Stop;
import io.coordkit.txn.tcc.internal.table.ChildTable;
import io.coordkit.txn.tcc.internal.table.ExternalCallTable;
import io.coordkit.txn.tcc.internal.table.KeySalt;
import io.coordkit.txn.tcc.internal.table.NotesTable;
import io.coordkit.txn.tcc.internal.table.RowTransactions;
import io.coordkit.txn.tcc.internal.table.StoredBranch;
import io.coordkit.txn.tcc.internal.table.TccGuardColumns;
import io.coordkit.txn.tcc.internal.table.TccGuardRow.State;
import io.coordkit.txn.tcc.internal.table.TccGuardTable;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the actions of operators, each in one transaction on the locked row. Thread-safe. */
public final class SqlBranchAdmin implements BranchAdmin, AttentionCause.Source, StoredValues, OpenBranch.Stoppable {
    private static final Logger log = LoggerFactory.getLogger(SqlBranchAdmin.class);
    private static final int PAGE = BranchAdmins.SEARCH_PAGE;
    private static final int MAX_NAME = 100;

    private final RowTransactions rows;
    private final TccGuardColumns layout;
    private final NotesTable table;
    private final Optional<String> participant;

    /** A class in the package that has the tables' scripts. */
    private final Class<?> scripts;

    /** Empty without a participant, because only that has the codec. */
    private final Optional<SettledResults> results;

    /** Empty for external branches, which have no children. */
    private final Optional<ChildTable> children;

    /** Changes the notes and other columns of a branch, and returns its next state. */
    @FunctionalInterface
    private interface Change {
        State apply(Statements sql, StoredBranch branch) throws SQLException;
    }

    public SqlBranchAdmin(
            RowTransactions rows,
            TccGuardColumns layout,
            Class<?> scripts,
            String participant,
            SettledResults results,
            Optional<ChildTable> children) {
        this(rows, layout, scripts, Optional.of(participant), Optional.of(results), children);
    }

    /** @param participant empty for all participants of the table */
    private SqlBranchAdmin(
            RowTransactions rows,
            TccGuardColumns layout,
            Class<?> scripts,
            Optional<String> participant,
            Optional<SettledResults> results,
            Optional<ChildTable> children) {
        this.children = children;
        this.results = results;
        this.rows = rows;
        this.layout = layout;
        this.scripts = scripts;
        this.table = new NotesTable(layout);
        this.participant = participant;
    }

    public static List<BranchAdmin> open(DataSource source, Optional<String> schema, Class<?> scripts) {
        SqlClient client = new SqlClient(source, "The participants' database");
        return client.inspect(schema, (sql, tables) -> {
            RowTransactions rows = new RowTransactions(
                    client.sqlExecutor(ConnectionUse.STATEMENTS, StatementTimeouts.MINUTE),
                    new BranchTurns(sql.dialect()));
            List<BranchAdmin> admins = new ArrayList<>();
            for (String name : List.of(TccGuardTable.NAME, ExternalCallTable.NAME)) {
                TableState found = TableState.read(sql, tables.find(sql, name), scripts);
                if (found.isUsable()) {
                    TccGuardColumns layout =
                            new TccGuardColumns(sql.dialect(), found, KeySalt.open(sql, tables, found, scripts));
                    Optional<ChildTable> children = layout.isExternal()
                            ? Optional.empty()
                            : Optional.of(new ChildTable(TableState.read(
                                    sql, tables.beside(found.table()).find(sql, ChildTable.NAME), scripts)));
                    admins.add(new SqlBranchAdmin(rows, layout, scripts, Optional.empty(), Optional.empty(), children));
                }
            }
            return List.copyOf(admins);
        });
    }

    @Override
    public boolean isOutside() {
        return layout.isExternal();
    }

    @Override
    public List<BranchDetails> list(String after, int limit) {
        requirePositive(limit);
        BranchKey last = after.isEmpty() ? new BranchKey(" ", " ") : BranchKey.parse(after);
        return List.copyOf(read(sql -> table.list(sql, participant, last, limit)));
    }

    @Override
    public List<BranchDetails> needingAttention(int limit) {
        requirePositive(limit);
        return Stream.iterate(
                        list("", PAGE),
                        page -> !page.isEmpty(),
                        page -> page.size() < PAGE
                                ? List.of()
                                : list(page.get(PAGE - 1).id(), PAGE))
                .flatMap(List::stream)
                .filter(branch -> !branch.problem().isEmpty())
                .limit(limit)
                .toList();
    }

    @Override
    public List<AttentionCause> causes() {
        return read(sql -> new BranchCauses(layout).count(sql, participant));
    }

    private static void requirePositive(int limit) {
        if (limit < 1) {
            throw new IllegalArgumentException("limit must be 1 or greater, was " + limit);
        }
    }

    @Override
    public Optional<BranchDetails> show(String id) {
        BranchKey key = BranchKey.parse(id);
        return read(sql -> table.find(sql, key)).filter(this::isOwn).map(this::withChildren);
    }

    private BranchDetails withChildren(StoredBranch branch) {
        return branch.notes().hasChildren
                ? branch.with(read(sql -> children.orElseThrow().list(sql, branch.key())))
                : branch;
    }

    @Override
    public List<Value> values(String id) {
        BranchKey key = BranchKey.parse(id);
        return show(id).isEmpty() ? List.of() : read(sql -> table.values(sql, key));
    }

    @Override
    public Optional<Expected> expectedResult(String id) {
        return show(id).flatMap(branch -> branch.takesResult() ? results : Optional.of(SettledResults.NONE))
                .map(SettledResults::expected);
    }

    private <T> T read(SqlExecutor.Work<T> query) {
        return rows.database().call(RowTransactions.AFTER_CONTENTION, query);
    }

    private boolean isOwn(StoredBranch branch) {
        return participant.map(branch.participant()::equals).orElse(true);
    }

    @Override
    public boolean stop(String id, String revision, String who, String why) {
        return act(id, revision, event("stopped", who, why), (sql, branch) -> {
            require(branch.canStop(), branch, "has no call that is being repeated");
            branch.notes().stopFor(Stop.OPERATOR);
            return State.TRY_IN_DOUBT;
        });
    }

    @Override
    public boolean stopDecided(String id, boolean commit, String reason) {
        BranchKey key = BranchKey.parse(id);
        requireNotes();
        String event =
                "stopped, because its transaction was ended by hand: " + LogText.line(SecretMasking.hide(reason));
        return rows.change(key, sql -> {
            StoredBranch branch = table.lock(sql, key).orElse(null);
            if (branch == null || (branch.stored() != State.TRIED && !branch.canStop())) {
                return branch != null && branch.stored().isStopped();
            }
            if (branch.end().isEmpty()) { // otherwise the operator would resolve the try
                table.noteDecision(sql, branch, commit ? State.CONFIRMED : State.CANCELLED);
            }
            branch.notes().stopFor(Stop.OPERATOR);
            branch.notes().record(branch.now(), event);
            table.store(sql, key, State.TRY_IN_DOUBT, branch.notes());
            return true;
        });
    }

    @Override
    public boolean retry(String id, String revision, String who, String why) {
        return act(id, revision, event("retried", who, why), (sql, branch) -> {
            require(branch.canRetry(), branch, "cannot be retried");
            branch.notes().forgetRepeats();
            return State.TRIED;
        });
    }

    @Override
    public boolean settle(String id, String revision, boolean tookEffect, String who, String why) {
        String event = event(tookEffect ? "settled with effect" : "settled without effect", who, why);
        return act(id, revision, event, (sql, branch) -> settleRow(sql, branch, tookEffect, Optional.empty()));
    }

    @Override
    public boolean settle(String id, String revision, byte[] result, String who, String why) {
        Optional<Payload> given = Optional.of(PayloadSize.result(result));
        String event = event("settled with a result", who, why);
        return act(id, revision, event, (sql, branch) -> settleRow(sql, branch, true, given));
    }

    private State settleRow(Statements sql, StoredBranch branch, boolean tookEffect, Optional<Payload> result)
            throws SQLException {
        require(branch.stored().isStopped() || branch.awaitsChildren(), branch, "only a stopped call can be settled");
        require(branch.canSettle(tookEffect), branch, "that would contradict what it has stored");
        require(result.isEmpty() || branch.takesResult(), branch, "its call takes no result");
        branch.notes().settlements++;
        branch.notes().forgetRepeats();
        if (branch.awaitsChildren()) {
            branch.notes().hasChildren =
                    false; // their rows stay, so that a child that returns still gets the right answer
            return branch.stored();
        }
        if (!branch.isAtTry()) {
            return tookEffect ? State.after(branch.call().orElseThrow()) : reopenWithNewKey(sql, branch);
        }
        if (!tookEffect) {
            return State.CANCELLED;
        }
        if (branch.takesResult()) {
            results.ifPresent(
                    check -> check.require(result.map(Payload::toByteArray).orElse(null)));
            table.storeSuccess(sql, branch.key(), result);
            branch.notes().isUnchecked = true;
        }
        return reopenWithNewKey(sql, branch); // a cancel may have used its key without the result
    }

    private State reopenWithNewKey(Statements sql, StoredBranch branch) throws SQLException {
        if (isOutside() && branch.end().isPresent()) {
            branch.notes().generation++;
            table.storeKeyTime(sql, branch.key(), branch.now());
        }
        return State.TRIED;
    }

    private boolean act(String id, String revision, String event, Change change) {
        BranchKey key = BranchKey.parse(id);
        requireNotes();
        boolean isDone = rows.change(key, sql -> {
            StoredBranch branch = table.lock(sql, key).filter(this::isOwn).orElse(null);
            if (branch == null || !branch.revision().equals(revision)) {
                return false;
            }
            Optional<Operation> call = branch.call();
            State next = change.apply(sql, branch);
            branch.notes().record(branch.now(), BranchAdvice.name(call.orElseThrow()) + " " + event);
            table.store(sql, key, next, branch.notes());
            if (next == State.TRIED) {
                table.storeNextInquiry(sql, key, branch.now());
            }
            return true;
        });
        if (isDone) {
            log.warn("Branch {}: its call was {}", key, event);
        }
        return isDone;
    }

    private void requireNotes() {
        if (!layout.hasNotes()) {
            read(sql -> TableState.read(sql, layout.table(), scripts))
                    .require("An operator's action on a branch", "notes");
            throw new ConfigurationException("Table " + layout.table().shown()
                    + " has got the column notes after this process started. Restart it");
        }
    }

    private static String event(String action, String who, String why) {
        if (who.isBlank() || who.length() > MAX_NAME) {
            throw new IllegalArgumentException("who must be 1 to " + MAX_NAME + " characters, was " + who.length());
        }
        return action + " by "
                + LogText.line(SecretMasking.hide(who) + ": " + SecretMasking.hide(TxnAdmin.requireReason(why)));
    }

    private void require(boolean fits, StoredBranch branch, String otherwise) {
        if (!fits) {
            throw new IllegalStateException(branch + " is " + branch.state() + ", and " + otherwise + ". See: "
                    + TxnCommands.branch(isOutside(), "show", branch.id()));
        }
    }
}
