package io.coordkit.txn.http;

import io.coordkit.internal.concurrent.CancellableStages;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import java.util.concurrent.CompletionStage;

/** Calls participants in another process. Thread-safe. */
final class RemoteParticipant implements BranchEndpoint {
    private final RequestSender sender;

    RemoteParticipant(RequestSender sender) {
        this.sender = sender;
    }

    @Override
    public CompletionStage<BranchReply> call(BranchCall call) {
        return CancellableStages.map(
                sender.send(RequestWriter.of(call, false)),
                answer -> answer.toCall().reply());
    }

    @Override
    public CompletionStage<TryReply> tryForResult(BranchCall call) {
        if (call.operation() != Operation.TRY) {
            throw new IllegalArgumentException(call + " is no try, so it has no result");
        }
        return CancellableStages.map(sender.send(RequestWriter.of(call, true)), ReceivedAnswer::toCall);
    }

    @Override
    public boolean mayBlock() {
        return false;
    }

    @Override
    public void close() {
        sender.close();
    }
}
