package io.coordkit.lock.etcd;

import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** A network that holds each request for a watch until the test delivers it, and that can break a watch. */
final class UnreliableWatches implements ClientInterceptor {
    private final BlockingQueue<Stream> requested = new LinkedBlockingQueue<>();
    private final AtomicInteger otherAnswers = new AtomicInteger();
    private volatile boolean losesEvents;

    /** The call of one watch. */
    record Stream(
            WatchRequest request,
            Runnable send,
            Runnable cut,
            CompletableFuture<?> created,
            CompletableFuture<?> ended) {
        /** Sends the request, and returns when the client has etcd's notice that the watch exists. */
        void create() throws Exception {
            send.run();
            created.get(30, TimeUnit.SECONDS);
        }
    }

    /** Waits for the next request for a watch. */
    Stream next() throws InterruptedException {
        Stream next = requested.poll(30, TimeUnit.SECONDS);
        if (next == null) {
            throw new IllegalStateException("no watch was requested");
        }
        return next;
    }

    /** From now on, only the notices that watches exist reach the client. */
    void loseEvents() {
        losesEvents = true;
    }

    /** How many calls with a single answer have ended. */
    int otherAnswers() {
        return otherAnswers.get();
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        CompletableFuture<Void> created = new CompletableFuture<>();
        CompletableFuture<Void> ended = new CompletableFuture<>();
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            private volatile boolean isCut;

            @Override
            public void start(Listener<A> listener, Metadata headers) {
                super.start(
                        new SimpleForwardingClientCallListener<>(listener) {
                            @Override
                            public void onMessage(A message) {
                                if (losesEvents && message instanceof WatchResponse watch && !watch.getCreated()) {
                                    return;
                                }
                                super.onMessage(message);
                                created.complete(null);
                            }

                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                super.onClose(
                                        isCut ? Status.UNAVAILABLE.withDescription("io exception") : status, trailers);
                                ended.complete(null);
                                if (method.getType() == MethodDescriptor.MethodType.UNARY) {
                                    otherAnswers.incrementAndGet();
                                }
                            }
                        },
                        headers);
            }

            @Override
            public void sendMessage(Q message) {
                if (message instanceof WatchRequest request) {
                    requested.add(new Stream(request, () -> super.sendMessage(message), this::cut, created, ended));
                } else {
                    super.sendMessage(message);
                }
            }

            // The client library ends a broken call, and gRPC rejects that after a cancellation.
            @Override
            public void halfClose() {
                if (!isCut) {
                    super.halfClose();
                }
            }

            private void cut() {
                isCut = true;
                cancel("the connection is lost", null);
            }
        };
    }
}
