package io.coordkit.txn.grpc;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import io.coordkit.txn.TxnException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Turns the gRPC calls of clients into stages. */
final class ClientStages {
    private ClientStages() {}

    /**
     * Passes on the server's answer, or the failure of the gRPC call. Cancelling the result counts as silence for
     * {@link EarlyReconnect}. The call itself runs until its deadline, so that a slow step can finish for the retry.
     */
    static <A, R> CompletionStage<R> of(
            EarlyReconnect reconnect,
            ListenableFuture<A> ack,
            Function<A, R> yes,
            Function<Throwable, Optional<R>> refusal) {
        CompletableFuture<R> reply = new CompletableFuture<>();
        FutureCallback<A> completion = new FutureCallback<>() {
            @Override
            public void onSuccess(@Nullable A message) {
                reconnect.answered();
                try {
                    reply.complete(yes.apply(Objects.requireNonNull(message)));
                } catch (TxnException | IllegalArgumentException malformed) {
                    reply.completeExceptionally(malformed);
                }
            }

            @Override
            public void onFailure(Throwable failure) {
                reconnect.failed(failure);
                refusal.apply(failure)
                        .ifPresentOrElse(
                                reply::complete,
                                () -> reply.completeExceptionally(RefusalStatuses.unanswered(failure)));
            }
        };
        Futures.addCallback(ack, completion, MoreExecutors.directExecutor());
        CompletionStage<R> end = reply;
        end.whenComplete((done, failure) -> {
            if (reply.isCancelled()) {
                ack.cancel(false);
            }
        });
        return reply;
    }
}
