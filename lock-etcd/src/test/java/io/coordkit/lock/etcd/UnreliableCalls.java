package io.coordkit.lock.etcd;

import io.coordkit.testkit.lock.late.UnreliableNetwork;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends each call with one request and one answer through an unreliable network. etcd can carry out such a call after
 * later ones, for example if it went to a slow member. Streams, such as watches, are not affected.
 */
record UnreliableCalls(UnreliableNetwork network) implements ClientInterceptor {
    private record Reply<A>(Optional<A> message, Status status, Metadata trailers) {}

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        if (method.getType() != MethodDescriptor.MethodType.UNARY) {
            return next.newCall(method, options);
        }
        return new ClientCall<>() {
            private final CompletableFuture<Q> request = new CompletableFuture<>();

            @Override
            public void start(Listener<A> listener, Metadata headers) {
                var _ = request.thenCompose(message -> network.call(
                                bytes(method, message), () -> send(next.newCall(method, options), headers, message)))
                        .exceptionally(lost ->
                                new Reply<>(Optional.empty(), Status.UNAVAILABLE.withCause(lost), new Metadata()))
                        .thenAccept(reply -> {
                            reply.message().ifPresent(listener::onMessage);
                            listener.onClose(reply.status(), reply.trailers());
                        });
            }

            @Override
            public void sendMessage(Q message) {
                request.complete(message);
            }

            @Override
            public void request(int messages) {}

            @Override
            public void halfClose() {}

            // A request that is under way cannot be called back.
            @Override
            public void cancel(@Nullable String message, @Nullable Throwable cause) {}
        };
    }

    private static <Q> byte[] bytes(MethodDescriptor<Q, ?> method, Q message) {
        try (InputStream in = method.streamRequest(message)) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static <Q, A> CompletableFuture<Reply<A>> send(ClientCall<Q, A> call, Metadata headers, Q message) {
        CompletableFuture<Reply<A>> reply = new CompletableFuture<>();
        Metadata copy = new Metadata(); // a call changes its headers
        copy.merge(headers);
        call.start(
                new ClientCall.Listener<>() {
                    private Optional<A> answer = Optional.empty();

                    @Override
                    public void onMessage(A received) {
                        answer = Optional.of(received);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        reply.complete(new Reply<>(answer, status, trailers));
                    }
                },
                copy);
        call.request(1);
        call.sendMessage(message);
        call.halfClose();
        return reply;
    }
}
