package io.coordkit.txn.tcc.model;

import java.util.List;

/**
 * One state of the model: one gid, one log, two branches, and two coordinators that may both run the gid. Immutable.
 *
 * @param entry the log's entry
 * @param late whether the deadline has passed
 * @param gone whether the coordinators' leases have run out, which the coordinators may not know
 * @param runs the progress of each coordinator's run
 * @param acks the branches that have acknowledged their try to each coordinator, as bits
 * @param guards the rows of the branches' guards
 * @param last the last-resource commit of the first coordinator. The second one prepares all its branches
 * @param confirms whether confirms were sent or a caller got "committed"; from then on, confirms can arrive at any time
 * @param cancels the same for cancels and "aborted"
 */
record OneDeciderState(
        Entry entry,
        boolean late,
        boolean gone,
        List<Run> runs,
        List<Integer> acks,
        List<Guarded> guards,
        LastBranch last,
        boolean confirms,
        boolean cancels) {
    static final OneDeciderState START = new OneDeciderState(
            Entry.NONE,
            false,
            false,
            List.of(Run.IDLE, Run.IDLE),
            List.of(0, 0),
            List.of(Guarded.NOTHING, Guarded.NOTHING),
            LastBranch.NOT_ASKED,
            false,
            false);

    /** The log's row. */
    enum Entry {
        NONE,
        COMMIT,
        ABORT
    }

    /** A coordinator's run; a write that was sent may arrive after its sender has died. */
    enum Run {
        IDLE,
        TRYING,
        AWAITS_LAST_BRANCH,
        COMMIT_SENT,
        ABORT_SENT,
        TOLD,
        DEAD,
        DEAD_COMMIT_SENT
    }

    /** A guard row. */
    enum Guarded {
        NOTHING,
        TRIED,
        CONFIRMED,
        CANCELLED
    }

    /** A further branch, in the log's database, that inserts the commit. Its request may arrive at any later time. */
    enum LastBranch {
        NOT_ASKED,
        SENT,
        /** Reads do not see its row yet, and other writes of that row wait. */
        INSERTED,
        COMMITTED,
        NOT_COMMITTED
    }

    /** Whether all answers agree, and all branches have gone the same way. */
    boolean isConsistent() {
        boolean confirmed = confirms || guards.contains(Guarded.CONFIRMED) || last == LastBranch.COMMITTED;
        boolean cancelled = cancels || guards.contains(Guarded.CANCELLED);
        return !(confirmed && cancelled);
    }

    boolean isSettled() {
        return !guards.contains(Guarded.TRIED);
    }

    OneDeciderState with(Entry newEntry) {
        return new OneDeciderState(newEntry, late, gone, runs, acks, guards, last, confirms, cancels);
    }

    OneDeciderState with(int run, Run phase) {
        return new OneDeciderState(entry, late, gone, set(runs, run, phase), acks, guards, last, confirms, cancels);
    }

    OneDeciderState with(int branch, Guarded row) {
        return new OneDeciderState(entry, late, gone, runs, acks, set(guards, branch, row), last, confirms, cancels);
    }

    OneDeciderState with(LastBranch newLast) {
        return new OneDeciderState(entry, late, gone, runs, acks, guards, newLast, confirms, cancels);
    }

    OneDeciderState acknowledged(int run, int branch) {
        return new OneDeciderState(
                entry,
                late,
                gone,
                runs,
                set(acks, run, acks.get(run) | (1 << branch)),
                guards,
                last,
                confirms,
                cancels);
    }

    OneDeciderState pastDeadline() {
        return new OneDeciderState(entry, true, gone, runs, acks, guards, last, confirms, cancels);
    }

    OneDeciderState withoutLease() {
        return new OneDeciderState(entry, late, true, runs, acks, guards, last, confirms, cancels);
    }

    /** A coordinator carries out the entry and answers its caller. */
    OneDeciderState told(Entry standing) {
        return new OneDeciderState(
                entry,
                late,
                gone,
                runs,
                acks,
                guards,
                last,
                confirms || standing == Entry.COMMIT,
                cancels || standing == Entry.ABORT);
    }

    private static <T> List<T> set(List<T> list, int index, T value) {
        return index == 0 ? List.of(value, list.get(1)) : List.of(list.get(0), value);
    }
}
