package io.coordkit.txn.tcc;

import io.coordkit.jdbc.internal.runner.LocalTransaction;
import io.coordkit.txn.internal.CallFailedException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.tcc.internal.table.BranchKey;
import io.coordkit.txn.tcc.internal.table.ChildTable;
import io.coordkit.txn.tcc.internal.table.NotesTable;
import io.coordkit.txn.tcc.internal.table.RowTransactions;
import java.sql.SQLException;
import java.util.List;

/**
 * The part of a participant that makes it the parent in call chains. A child follows its parent's row in the guard
 * table, and the root's log stays the only one that decides.
 *
 * <ul>
 *   <li>{@link ChildCalls} sends the child's try, and records the child in the transaction of the parent's try.
 *   <li>{@link ChildEnds} passes the parent's confirm or cancel on, after that has committed.
 *   <li>{@link ChildInquiries} answers children that have heard nothing, above all those of rolled-back tries.
 *   <li>{@link Orphans} cancels the children of rolled-back tries before they ask.
 * </ul>
 *
 * @param name the participant's own name
 * @param asksLogs false after {@link GuardedParticipantBuilder#asksNobody}
 */
record Children(
        String name,
        boolean asksLogs,
        CallChains chains,
        ChildTable table,
        NotesTable notes,
        ChildEnds ends,
        Orphans orphans) {
    static Children open(ParticipantRuntime runtime, RowTransactions rows, NotesTable notes, ChildTable table) {
        ChildInquiries answers = new ChildInquiries(runtime, rows, notes, table);
        runtime.chains().answerFor(runtime.name(), answers);
        Orphans orphans = new Orphans(runtime.chains(), runtime.scheduler(), answers);
        return new Children(
                runtime.name(),
                !runtime.homes().isEmpty(),
                runtime.chains(),
                table,
                notes,
                new ChildEnds(runtime, rows, notes, table, orphans),
                orphans);
    }

    /**
     * Prepares a further call of the try. Removes the calls that a rollback to a savepoint has undone, so that the next
     * one gets their child. A try that can no longer commit calls nobody.
     */
    void forgetUndone(LocalTransaction local, BranchCall parent, List<BranchCall> recorded) {
        try {
            local.requireNotRolledBack();
            while (!recorded.isEmpty()
                    && !table.has(
                            local.sql(),
                            BranchKey.of(parent),
                            recorded.getLast().branch())) {
                recorded.removeLast();
            }
        } catch (SQLException e) {
            throw new CallFailedException(parent + " failed before it called a child", e);
        }
    }

    /** Writes at once, and not before the commit. So a rollback to a savepoint also gives up the child. */
    void record(LocalTransaction local, BranchCall parent, BranchCall child) {
        BranchKey key = BranchKey.of(parent);
        try {
            table.add(local.sql(), key, new ChildTable.Child(child.branch(), child.participant(), child.payload()));
            notes.markParent(local.sql(), key);
            local.countWrite();
        } catch (SQLException e) {
            throw new CallFailedException(parent + " could not record its child '" + child.participant() + "'", e);
        }
    }
}
