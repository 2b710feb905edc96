package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.concurrent.CancellableStages;
import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TryReply;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Asks for the result with each attempt of one try, and keeps it. A yes without a result becomes a refusal.
 * Thread-safe.
 */
final class ResultEndpoint implements BranchEndpoint {
    private final BranchEndpoint participant;
    private volatile @Nullable Payload result;

    ResultEndpoint(BranchEndpoint participant) {
        this.participant = participant;
    }

    @Override
    public CompletionStage<BranchReply> call(BranchCall call) {
        return CancellableStages.map(participant.tryForResult(call), this::keep);
    }

    private BranchReply keep(TryReply answer) {
        if (answer.result().isPresent()) {
            result = answer.result().get();
        } else if (!(answer.reply() instanceof BranchReply.Refused)) {
            return new BranchReply.Refused(
                    BranchReply.Code.UNSUPPORTED,
                    "the try has succeeded without a result. A version of the participant without results may have run"
                            + " it before. Repeat the work with a new gid");
        }
        return answer.reply();
    }

    @Override
    public boolean mayBlock() {
        return participant.mayBlock();
    }

    Optional<Payload> result() {
        return Optional.ofNullable(result);
    }
}
