package io.coordkit.txn.http;

import io.coordkit.internal.concurrent.CancellableStages;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TryReply;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Calls the participants of sagas in another process. Thread-safe. */
final class RemoteSagaParticipant implements SagaEndpoint {
    private final RequestSender sender;

    RemoteSagaParticipant(RequestSender sender) {
        this.sender = sender;
    }

    @Override
    public CompletionStage<TryReply> act(SagaCall call) {
        return CancellableStages.map(sender.send(RequestWriter.of(HttpProtocol.ACT, call)), ReceivedAnswer::toSagaCall);
    }

    @Override
    public CompletionStage<BranchReply> compensate(SagaCall call) {
        return send(RequestWriter.of(HttpProtocol.COMPENSATE, call));
    }

    @Override
    public CompletionStage<BranchReply> forget(String participant, List<String> runs) {
        return send(RequestWriter.forget(participant, runs));
    }

    private CompletionStage<BranchReply> send(HttpMessage request) {
        return CancellableStages.map(
                sender.send(request), answer -> answer.toSagaCall().reply());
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
