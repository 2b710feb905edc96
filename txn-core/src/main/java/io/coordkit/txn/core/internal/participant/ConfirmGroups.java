package io.coordkit.txn.core.internal.participant;

import io.coordkit.internal.admission.SharedPool;
import io.coordkit.txn.core.internal.CallGroups;
import io.coordkit.txn.spi.BranchCall;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Runs the confirms of one participant in {@link CallGroups}. A group takes one thread and one permit of the budget, like
 * a single confirm. Thread-safe.
 */
final class ConfirmGroups {
    /** A confirm that {@link ParticipantWorkers} has accepted. */
    interface Member {
        BranchCall branchCall();

        /** Lets the call wait for a thread of its own. */
        void enqueue();

        /** Runs the call alone on this thread. */
        void runInBudget();

        /** Runs a group with this call's permit of the budget. Returns false if the group does, or after a close. */
        boolean lendsPermitTo(BooleanSupplier group);

        /** Answers the call, because its group has committed. */
        void acknowledge();
    }

    private final SharedConfirms confirms;
    private final CallGroups<Member> waiting;

    /** @param threads runs a task, or returns false after a close */
    ConfirmGroups(SharedConfirms confirms, Predicate<Runnable> threads) {
        this.confirms = confirms;
        this.waiting = new CallGroups<>((first, task) -> threads.test(task), this::run, Member::enqueue);
    }

    /** Returns false if the call must run alone. */
    boolean offer(Member call) {
        boolean joins = confirms.isUseful();
        if (joins) {
            waiting.add(call);
        }
        return joins;
    }

    /** A close ends all calls together, so the first one can stand for the others. */
    private void run(List<Member> group) {
        Member first = group.get(0);
        if (group.size() == 1) {
            first.runInBudget();
            return;
        }
        boolean areConfirmed = false;
        try {
            List<BranchCall> calls = group.stream().map(Member::branchCall).toList();
            areConfirmed = first.lendsPermitTo(() -> confirms.confirmAll(calls));
            if (areConfirmed) {
                SharedPool.answered();
            }
        } finally {
            group.forEach(areConfirmed ? Member::acknowledge : Member::enqueue);
        }
    }
}
