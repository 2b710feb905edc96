package io.coordkit.internal.assembly;

import io.coordkit.saga.spi.SagaCall;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TryReply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Endpoints whose calls wait until their guarded participant has started. Closing them has no effect. Thread-safe. */
public final class StartingEndpoints {
    private StartingEndpoints() {}

    /** For transactions. */
    public record Branch(CompletableFuture<BranchEndpoint> started) implements BranchEndpoint {
        @Override
        public CompletionStage<BranchReply> call(BranchCall call) {
            return after(started, endpoint -> endpoint.call(call));
        }

        @Override
        public CompletionStage<TryReply> tryForResult(BranchCall call) {
            return after(started, endpoint -> endpoint.tryForResult(call));
        }

        @Override
        public boolean mayBlock() {
            return false;
        }
    }

    record OfSaga(CompletableFuture<SagaEndpoint> started) implements SagaEndpoint {
        @Override
        public CompletionStage<TryReply> act(SagaCall call) {
            return after(started, endpoint -> endpoint.act(call));
        }

        @Override
        public CompletionStage<BranchReply> compensate(SagaCall call) {
            return after(started, endpoint -> endpoint.compensate(call));
        }

        @Override
        public CompletionStage<BranchReply> forget(String participant, List<String> runs) {
            return after(started, endpoint -> endpoint.forget(participant, runs));
        }

        @Override
        public boolean mayBlock() {
            return false;
        }
    }

    /** Returns the participant's own stage if possible, because cancelling that stage drops a waiting call. */
    private static <E, T> CompletionStage<T> after(CompletableFuture<E> started, Function<E, CompletionStage<T>> call) {
        return started.isDone() && !started.isCompletedExceptionally()
                ? call.apply(started.join())
                : started.thenCompose(call);
    }
}
