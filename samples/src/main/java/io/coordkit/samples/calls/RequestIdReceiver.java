package io.coordkit.samples.calls;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;

/**
 * Gives each call of a server a request ID and a trace, see {@link RequestIds}. The ID is in all log lines of the call,
 * and is returned to the caller in the metadata {@code x-request-id}. Thread-safe.
 */
public final class RequestIdReceiver implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata metadata, ServerCallHandler<Q, R> next) {
        RequestIds ids = RequestIds.of(metadata);
        return new WithIds<>(ids.call(() -> next.startCall(new Answering<>(call, ids), metadata)), ids);
    }

    /** Returns the ID with the first message, or with the status if there is no message. */
    private static final class Answering<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final RequestIds ids;
        private volatile boolean begun;

        Answering(ServerCall<Q, R> call, RequestIds ids) {
            super(call);
            this.ids = ids;
        }

        @Override
        public void sendHeaders(Metadata headers) {
            begun = true;
            headers.put(RequestIds.REQUEST_ID, ids.requestId());
            super.sendHeaders(headers);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (!begun) {
                trailers.put(RequestIds.REQUEST_ID, ids.requestId());
            }
            super.close(status, trailers);
        }
    }

    /** Each event may come on another thread. */
    private static final class WithIds<Q> extends ServerCall.Listener<Q> {
        private final ServerCall.Listener<Q> service;
        private final RequestIds ids;

        WithIds(ServerCall.Listener<Q> service, RequestIds ids) {
            this.service = service;
            this.ids = ids;
        }

        @Override
        public void onMessage(Q message) {
            ids.run(() -> service.onMessage(message));
        }

        @Override
        public void onHalfClose() {
            ids.run(service::onHalfClose);
        }

        @Override
        public void onCancel() {
            ids.run(service::onCancel);
        }

        @Override
        public void onComplete() {
            ids.run(service::onComplete);
        }

        @Override
        public void onReady() {
            ids.run(service::onReady);
        }
    }
}
