package io.coordkit.txn.http;

import io.coordkit.internal.logging.LogContext;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TryReply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;

/** A participant of sagas that agrees to everything, and records the operations. */
final class Shipping implements SagaEndpoint {
    final List<String> calls = new CopyOnWriteArrayList<>();

    @Override
    public CompletionStage<TryReply> act(SagaCall call) {
        return done("act").thenApply(done -> TryReply.done(Calls.payload("parcel 42")));
    }

    @Override
    public CompletionStage<BranchReply> compensate(SagaCall call) {
        return done("compensate");
    }

    @Override
    public CompletionStage<BranchReply> forget(String participant, List<String> runs) {
        return done("forget " + runs);
    }

    private CompletionStage<BranchReply> done(String operation) {
        calls.add((operation + " " + LogContext.currentTrace()).strip());
        return CompletableFuture.completedStage(Calls.DONE);
    }
}
