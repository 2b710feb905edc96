package io.coordkit.txn.tcc;

import io.coordkit.lock.MultiHold;
import io.coordkit.txn.BranchAdmin;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.TryReply;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Carries out the calls to one participant, and knows its open reservations. Thread-safe. */
interface ParticipantBranches extends AutoCloseable {

    /**
     * Carries out the call on this thread.
     *
     * @param holds the locks around the step; null if there are none
     * @return the vote. For a try that has succeeded, also its stored result
     * @throws io.coordkit.txn.TxnException if the call has failed, and must be retried
     */
    TryReply answer(BranchCall call, @Nullable MultiHold holds);

    /** As {@link #answer}, for a confirm or cancel that needs no business logic. Empty if it needs that. */
    default Optional<TryReply> endWithoutLogic(BranchCall call) {
        return Optional.empty();
    }

    /** Passes a confirm or cancel on to the children of its branch, once the participant has its own answer. */
    default CompletableFuture<TryReply> withChildren(BranchCall call, CompletableFuture<TryReply> own) {
        return own;
    }

    /**
     * Whether the retries of this running call must no longer wait for it; see {@code InFlightExternalCalls}. May
     * block.
     */
    default boolean isOvertaken(BranchCall call) {
        return false;
    }

    /** Whether a try returns a result. */
    boolean hasResults();

    /** The reservations that are neither confirmed nor cancelled, oldest first. */
    List<Reservation> reservations(int limit);

    BranchAdmin admin();

    @Override
    void close();

    /** Opens the branches of one kind of participant. */
    @FunctionalInterface
    interface Opener {
        /** Connects to the database, and starts to ask for the outcomes of reservations. */
        ParticipantBranches open(ParticipantRuntime runtime);

        /** Whether the steps run in a local transaction, and not as calls to an external service. */
        default boolean runsInTransaction() {
            return true;
        }

        /** Whether every step can run under locks. */
        default boolean allowsLocks() {
            return runsInTransaction();
        }
    }
}
