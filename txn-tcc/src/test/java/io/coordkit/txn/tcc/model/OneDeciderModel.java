package io.coordkit.txn.tcc.model;

import io.coordkit.txn.tcc.model.OneDeciderState.Entry;
import io.coordkit.txn.tcc.model.OneDeciderState.Guarded;
import io.coordkit.txn.tcc.model.OneDeciderState.LastBranch;
import io.coordkit.txn.tcc.model.OneDeciderState.Run;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * All sequences of events for one transaction. Messages are lost, repeated and late. Coordinators die or are taken for
 * dead. The deadline passes, and participants ask at any time. The first coordinator may use last-resource commit. The
 * model is small enough to be checked completely.
 */
final class OneDeciderModel {
    private static final int ALL = 3;

    private final OneDeciderFault fault;
    private final Map<OneDeciderState, List<OneDeciderState>> reached = new HashMap<>();

    OneDeciderModel(OneDeciderFault fault) {
        this.fault = fault;
    }

    /** Checks every reachable state. */
    OneDeciderModel explore() {
        Deque<OneDeciderState> open = new ArrayDeque<>(List.of(OneDeciderState.START));
        while (!open.isEmpty()) {
            OneDeciderState state = open.pop();
            if (!reached.containsKey(state)) {
                List<OneDeciderState> next = next(state);
                reached.put(state, next);
                open.addAll(next);
            }
        }
        return this;
    }

    int size() {
        return reached.size();
    }

    boolean reaches(Predicate<OneDeciderState> wanted) {
        return reached.keySet().stream().anyMatch(wanted);
    }

    /** The states in which the rule is broken. */
    List<OneDeciderState> inconsistent() {
        return reached.keySet().stream().filter(state -> !state.isConsistent()).toList();
    }

    /** The states from which a reservation can never be ended. */
    List<OneDeciderState> stuck() {
        Map<OneDeciderState, List<OneDeciderState>> before = new HashMap<>();
        reached.forEach((state, next) -> next.forEach(
                each -> before.computeIfAbsent(each, any -> new ArrayList<>()).add(state)));
        Deque<OneDeciderState> open = new ArrayDeque<>(
                reached.keySet().stream().filter(OneDeciderState::isSettled).toList());
        Set<OneDeciderState> ending = new HashSet<>();
        while (!open.isEmpty()) {
            OneDeciderState state = open.pop();
            if (ending.add(state)) {
                open.addAll(before.getOrDefault(state, List.of()));
            }
        }
        return reached.keySet().stream()
                .filter(state -> !ending.contains(state))
                .toList();
    }

    private List<OneDeciderState> next(OneDeciderState state) {
        List<OneDeciderState> next = new ArrayList<>();
        next.add(state.pastDeadline());
        next.add(state.withoutLease());
        purge(state, next);
        for (int i = 0; i < 2; i++) {
            run(state, i, next);
            deliver(state, i, next);
            inquire(state, i, next);
        }
        boolean carriesOn = state.gone() && state.entry() != Entry.NONE;
        if (carriesOn) {
            next.add(state.told(state.entry()));
        } else if (state.gone() && fault == OneDeciderFault.CLAIMANT_CANCELS_WHAT_IS_UNDECIDED) {
            next.add(state.told(Entry.ABORT));
        }
        if (state.last() == LastBranch.INSERTED) {
            next.removeIf(after -> after.entry() != state.entry()); // these writes wait for the row's lock
        }
        lastBranch(state, next);
        return next;
    }

    /** The server runs the last branch's request, whether or not its coordinator still waits. */
    private void lastBranch(OneDeciderState state, List<OneDeciderState> next) {
        if (state.last() == LastBranch.SENT) {
            next.add(state.with(LastBranch.NOT_COMMITTED));
            boolean inTime = !state.late() || fault == OneDeciderFault.LAST_RESOURCE_COMMITS_AFTER_THE_DEADLINE;
            if (state.entry() == Entry.NONE && inTime) {
                next.add(state.with(LastBranch.INSERTED));
            } else if (fault == OneDeciderFault.LAST_RESOURCE_COMMITS_WITHOUT_ITS_ROW) {
                next.add(state.with(LastBranch.COMMITTED));
            }
        } else if (state.last() == LastBranch.INSERTED) {
            next.add(state.with(LastBranch.NOT_COMMITTED));
            next.add(state.with(LastBranch.COMMITTED).with(Entry.COMMIT));
        }
    }

    private void awaitLastBranch(OneDeciderState state, int run, List<OneDeciderState> next) {
        next.add(state.with(run, Run.DEAD));
        next.add(state.with(run, Run.ABORT_SENT)); // after any doubt
        if (state.last() == LastBranch.COMMITTED) {
            next.add(state.with(run, Run.TOLD).told(Entry.COMMIT));
        } else if (state.last() == LastBranch.NOT_COMMITTED) {
            next.add(state.with(run, Run.COMMIT_SENT)); // the branch is prepared instead
        }
        // Even after the deadline, when no insert can begin any more, a read misses an uncommitted row.
        if (fault == OneDeciderFault.DOUBT_IS_RESOLVED_BY_A_PLAIN_READ && state.late()) {
            next.add(state.with(run, Run.TOLD).told(state.entry() == Entry.COMMIT ? Entry.COMMIT : Entry.ABORT));
        }
    }

    private void run(OneDeciderState state, int run, List<OneDeciderState> next) {
        switch (state.runs().get(run)) {
            case IDLE -> next.add(state.with(run, Run.TRYING));
            case TRYING -> {
                next.add(state.with(run, Run.ABORT_SENT));
                next.add(state.with(run, Run.DEAD));
                if (state.acks().get(run) == ALL) {
                    OneDeciderState sent = state.with(run, Run.COMMIT_SENT);
                    boolean hasty = fault == OneDeciderFault.CONFIRM_IS_SENT_BEFORE_THE_DECISION;
                    next.add(hasty ? sent.told(Entry.COMMIT) : sent);
                    if (run == 0) {
                        next.add(state.with(run, Run.AWAITS_LAST_BRANCH).with(LastBranch.SENT));
                    }
                }
                if (fault == OneDeciderFault.BEGINNER_CANCELS_WITHOUT_A_RECORD) {
                    next.add(state.with(run, Run.TOLD).told(Entry.ABORT));
                }
            }
            case AWAITS_LAST_BRANCH -> awaitLastBranch(state, run, next);
            case COMMIT_SENT -> {
                next.add(state.with(run, Run.DEAD_COMMIT_SENT));
                OneDeciderState written = written(state, Entry.COMMIT);
                next.add(written.with(run, Run.TOLD).told(written.entry()));
            }
            case ABORT_SENT -> {
                next.add(state.with(run, Run.DEAD));
                OneDeciderState written = written(state, Entry.ABORT);
                next.add(written.with(run, Run.TOLD).told(written.entry()));
            }
            case DEAD_COMMIT_SENT -> next.add(written(state, Entry.COMMIT).with(run, Run.DEAD));
            case TOLD, DEAD -> {}
        }
    }

    private OneDeciderState written(OneDeciderState state, Entry proposed) {
        if (state.entry() != Entry.NONE && fault != OneDeciderFault.LAST_DECISION_STANDS) {
            return state;
        }
        boolean tooLate = state.late() && fault != OneDeciderFault.COMMIT_IS_WRITTEN_AFTER_THE_DEADLINE;
        return state.with(proposed == Entry.COMMIT && tooLate ? Entry.ABORT : proposed);
    }

    private static void deliver(OneDeciderState state, int branch, List<OneDeciderState> next) {
        Guarded row = state.guards().get(branch);
        boolean begun = state.runs().stream().anyMatch(run -> run != Run.IDLE);
        if (begun && row != Guarded.CANCELLED) {
            OneDeciderState tried = row == Guarded.NOTHING ? state.with(branch, Guarded.TRIED) : state;
            next.add(tried);
            for (int run = 0; run < 2; run++) {
                if (state.runs().get(run) == Run.TRYING) {
                    next.add(tried.acknowledged(run, branch));
                }
            }
        }
        if (state.confirms() && row == Guarded.TRIED) {
            next.add(state.with(branch, Guarded.CONFIRMED));
        }
        if (state.cancels() && (row == Guarded.TRIED || row == Guarded.NOTHING)) {
            next.add(state.with(branch, Guarded.CANCELLED));
        }
    }

    private void inquire(OneDeciderState state, int branch, List<OneDeciderState> next) {
        if (state.guards().get(branch) != Guarded.TRIED || fault == OneDeciderFault.NOBODY_INQUIRES) {
            return;
        }
        if (fault == OneDeciderFault.TTL_CANCELS_BY_ITSELF) {
            next.add(state.with(branch, Guarded.CANCELLED));
        }
        if (state.entry() == Entry.COMMIT) {
            next.add(state.with(branch, Guarded.CONFIRMED));
        } else if (state.entry() == Entry.ABORT) {
            next.add(state.with(branch, Guarded.CANCELLED));
        } else if (state.late() || state.gone()) {
            boolean recorded = fault != OneDeciderFault.INQUIRY_IS_ANSWERED_WITHOUT_A_RECORD;
            OneDeciderState written = recorded ? state.with(Entry.ABORT) : state;
            next.add(written);
            next.add(written.with(branch, Guarded.CANCELLED));
        }
    }

    /** A commit is purged only when both branches have confirmed and no coordinator runs the gid any more. */
    private void purge(OneDeciderState state, List<OneDeciderState> next) {
        boolean early = fault == OneDeciderFault.TOMBSTONE_IS_PURGED_BEFORE_THE_DEADLINE;
        if (state.entry() == Entry.ABORT && (state.late() || early)) {
            next.add(state.with(Entry.NONE));
        }
        boolean confirmed = state.guards().stream().allMatch(row -> row == Guarded.CONFIRMED);
        boolean quiet = state.runs().stream().allMatch(run -> run == Run.TOLD || run == Run.DEAD)
                && state.last() != LastBranch.SENT;
        if (state.entry() == Entry.COMMIT && confirmed && quiet) {
            next.add(state.with(Entry.NONE));
        }
    }
}
