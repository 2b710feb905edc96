package io.coordkit.txn.saga;

import io.coordkit.saga.spi.SagaCall;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TryReply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** A participant whose script gets each call, and whether that call is an action. */
record ScriptedParticipant(BiFunction<SagaCall, Boolean, CompletionStage<TryReply>> script) implements SagaEndpoint {
    static CompletionStage<TryReply> done() {
        return CompletableFuture.completedStage(TryReply.of(new BranchReply.Done()));
    }

    @Override
    public CompletionStage<TryReply> act(SagaCall call) {
        return script.apply(call, true);
    }

    @Override
    public CompletionStage<BranchReply> compensate(SagaCall call) {
        return script.apply(call, false).thenApply(TryReply::reply);
    }

    @Override
    public CompletionStage<BranchReply> forget(String participant, List<String> runs) {
        return done().thenApply(TryReply::reply);
    }
}
