package io.coordkit.samples.scenarios;

import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.Operation;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The network between a coordinator and a participant in the same process. While it is cut, calls and answers are lost
 * in both directions. Thread-safe.
 */
final class Link {
    private volatile @Nullable Operation last;
    private volatile boolean isCut;

    /** Cuts the network when the participant has carried out this operation, before it can answer. */
    void cutAfter(Operation operation) {
        last = operation;
    }

    void repair() {
        last = null;
        isCut = false;
    }

    /** The participant, as the coordinator reaches it. */
    BranchEndpoint toParticipant(BranchEndpoint participant) {
        return call -> isCut ? lost() : participant.call(call).thenCompose(reply -> answer(call, reply));
    }

    private CompletionStage<BranchReply> answer(BranchCall call, BranchReply reply) {
        if (call.operation() == last) {
            isCut = true;
        }
        return isCut ? lost() : CompletableFuture.completedFuture(reply);
    }

    /** The transaction log, as the participant reaches it. */
    InquiryEndpoint toLog(InquiryEndpoint log) {
        return inquiry -> isCut ? lost() : log.ask(inquiry);
    }

    private static <T> CompletionStage<T> lost() {
        return CompletableFuture.failedFuture(new IOException("the network is cut"));
    }
}
