package io.coordkit.txn.twophase;

import io.coordkit.time.Scheduler;
import io.coordkit.txn.twophase.internal.database.BranchName;
import io.coordkit.txn.twophase.internal.database.BranchXid;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import io.coordkit.txn.twophase.internal.database.XaBranch;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Watches a branch while it writes its guard row. After a lost connection, a prepare can reach two instances. If the
 * other instance prepares the branch, the row stays locked until the decision, and the decision waits for our vote. So
 * this class looks for that prepared branch, and then ends our own attempt. Thread-safe.
 */
final class GuardRowWait {
    private static final Duration CHECK_EVERY = Duration.ofMillis(250);

    private final OpenDatabase database;
    private final XaBranch branch;
    private final Scheduler scheduler;

    /** Whoever completes it first decides whether the attempt goes on. */
    private final CompletableFuture<Optional<BranchXid>> preparedElsewhere = new CompletableFuture<>();

    private volatile Scheduler.@Nullable Scheduled next;

    private GuardRowWait(OpenDatabase database, XaBranch branch, Scheduler scheduler) {
        this.database = database;
        this.branch = branch;
        this.scheduler = scheduler;
    }

    static GuardRowWait begin(OpenDatabase database, XaBranch branch, Scheduler scheduler) {
        GuardRowWait wait = new GuardRowWait(database, branch, scheduler);
        wait.checkLater();
        return wait;
    }

    private void checkLater() {
        if (!preparedElsewhere.isDone()) {
            next = scheduler.schedule(CHECK_EVERY, this::beginCheck);
        }
    }

    private void beginCheck() {
        try {
            database.work(this::check).whenComplete((ended, failure) -> checkLater());
        } catch (RejectedExecutionException busy) {
            checkLater();
        }
    }

    /** The coordinator and the deadline tell this run of the transaction from an earlier one with the same gid. */
    private boolean check() {
        BranchXid own = branch.xid();
        Optional<BranchXid> found = database.findForVote(BranchName.of(own))
                .filter(xid -> xid.coordinator().equals(own.coordinator())
                        && xid.deadline().equals(own.deadline()));
        boolean ends = found.isPresent() && preparedElsewhere.complete(found);
        if (ends) {
            database.abort(branch);
        }
        return ends;
    }

    /** Stops watching. Returns the other instance's branch if it was found; our own attempt is then rolled back. */
    Optional<BranchXid> end() {
        preparedElsewhere.complete(Optional.empty());
        Optional.ofNullable(next).ifPresent(Scheduler.Scheduled::cancel);
        return preparedElsewhere.join();
    }
}
