package io.coordkit.txn.twophase;

import io.coordkit.lock.MultiHold;
import io.coordkit.txn.core.internal.participant.ParticipantEntry;
import io.coordkit.txn.core.internal.participant.QueuedCall;
import io.coordkit.txn.internal.BranchIdentity;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.twophase.internal.database.BranchName;
import io.coordkit.txn.twophase.internal.database.LatestSet;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/**
 * Answers the calls that ask a participant's branches for their votes. If a call is retried while the branch still
 * works, both calls get the same answer. Thread-safe.
 */
final class BranchVotes {

    private static final int CANCELS_REMEMBERED = 10_000;

    private final ParticipantPreparation<?> work;
    private final Set<String> homes;
    private final ConcurrentMap<BranchName, Vote> pending = new ConcurrentHashMap<>();

    private record Vote(BranchIdentity branch, CompletableFuture<BranchReply> reply) {}

    /** The latest branches that were rolled back. A late prepare of one of these is refused. */
    private final Set<Cancelled> cancelled = LatestSet.of(CANCELS_REMEMBERED);

    /** @param deadline distinguishes transactions that had the same global ID, one after the other */
    private record Cancelled(BranchName name, String participant, Instant deadline) {
        static Cancelled of(BranchCall call) {
            return new Cancelled(BranchName.of(call), call.participant(), call.deadline());
        }
    }

    /** @param homes the names of the transaction logs that the participant can ask for outcomes */
    BranchVotes(ParticipantPreparation<?> work, Set<String> homes) {
        this.work = work;
        this.homes = Set.copyOf(homes);
    }

    /** Whether the branch's work is still running, so that the branch has not voted yet. */
    boolean isPending(BranchCall call) {
        Vote vote = pending.get(BranchName.of(call));
        return vote != null
                && !vote.branch().compare(BranchIdentity.withoutRequest(call)).isForeign();
    }

    /**
     * Remembers that a branch is rolled back. Call this before {@link #isPending}. Then a prepare that arrives at the
     * same time either counts as pending, or is refused.
     */
    void cancel(BranchCall call) {
        cancelled.add(Cancelled.of(call));
    }

    private boolean isTooLate(BranchCall call) {
        // Three-phase commits remember cancels in the database.
        return call.operation() == Operation.TRY && cancelled.contains(Cancelled.of(call));
    }

    /** @param holds the locks around the work; null if there are none */
    CompletionStage<BranchReply> vote(ParticipantEntry.Arrival arrival, BranchCall call, @Nullable MultiHold holds) {
        if (!isKnown(call.origin().home())) {
            return CompletableFuture.completedStage(new BranchReply.Refused(
                    BranchReply.Code.UNSUPPORTED,
                    "log '" + call.origin().home() + "' decides about this transaction, but participant '"
                            + call.participant() + "' can only ask " + homes
                            + " for outcomes. Name that log in the participant's asks(...), or correct the"
                            + " coordinator's home(...)"));
        }
        BranchName name = BranchName.of(call);
        CompletableFuture<BranchReply> mine = new CompletableFuture<>();
        BranchIdentity branch = BranchIdentity.of(call);
        Vote other = pending.putIfAbsent(name, new Vote(branch, mine));
        if (other != null) {
            BranchIdentity.Difference difference = other.branch().compare(branch);
            return difference == BranchIdentity.Difference.NONE
                    ? other.reply().copy()
                    : CompletableFuture.completedStage(other.branch().refuse(call, difference));
        }
        CompletionStage<BranchReply> vote =
                isTooLate(call) ? CompletableFuture.completedStage(late(call)) : start(arrival, call, holds);
        vote.whenComplete((value, failure) -> {
            pending.remove(name);
            if (failure == null) {
                mine.complete(value);
            } else {
                mine.completeExceptionally(failure);
            }
        });
        return mine.copy(); // a caller that cancels its copy does not disturb the others
    }

    private boolean isKnown(String home) {
        return homes.contains(home);
    }

    private CompletionStage<BranchReply> start(
            ParticipantEntry.Arrival arrival, BranchCall call, @Nullable MultiHold holds) {
        return arrival.submit(
                        QueuedCall.of(call), () -> TryReply.of(isTooLate(call) ? late(call) : work.vote(call, holds)))
                .thenApply(TryReply::reply);
    }

    private static BranchReply late(BranchCall call) {
        return new BranchReply.Refused(BranchReply.Code.LATE_TRY, call + " came after the branch was cancelled");
    }
}
