package io.coordkit.samples.calls;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;

/**
 * Ends a call with the matching status if its service throws an exception. Without this interceptor, the caller would
 * get the status UNKNOWN. Thread-safe.
 */
public final class FailureInterceptor implements ServerInterceptor {
    private final BiFunction<String, Throwable, Status> statusOf;

    /** @param statusOf returns the status for the name of a call and its exception, and logs the details */
    public FailureInterceptor(BiFunction<String, Throwable, Status> statusOf) {
        this.statusOf = statusOf;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata metadata, ServerCallHandler<Q, R> next) {
        OnceClosed<Q, R> once = new OnceClosed<>(call);
        try {
            return new Guarded<>(next.startCall(once, metadata), once);
        } catch (RuntimeException e) {
            once.fail(e);
            return new ServerCall.Listener<>() {};
        }
    }

    /** Closes the call once. A service may end its calls while one of them fails, and gRPC rejects a second close. */
    private final class OnceClosed<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final AtomicBoolean closed = new AtomicBoolean();

        OnceClosed(ServerCall<Q, R> call) {
            super(call);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (closed.compareAndSet(false, true)) {
                super.close(status, trailers);
            }
        }

        void fail(RuntimeException failure) {
            if (isCancelled()) {
                return; // nobody waits for the status, and the failure may be a consequence
            }
            Status status = statusOf.apply(String.valueOf(getMethodDescriptor().getBareMethodName()), failure);
            close(status, new Metadata());
        }
    }

    /** After a failure, the service gets no more messages. It is still told about the end of the call. */
    private static final class Guarded<Q> extends SimpleForwardingServerCallListener<Q> {
        private final FailureInterceptor.OnceClosed<Q, ?> call;
        private boolean failed;

        Guarded(ServerCall.Listener<Q> service, FailureInterceptor.OnceClosed<Q, ?> call) {
            super(service);
            this.call = call;
        }

        @Override
        public void onMessage(Q message) {
            guard(() -> super.onMessage(message));
        }

        @Override
        public void onHalfClose() {
            guard(super::onHalfClose);
        }

        @Override
        public void onReady() {
            guard(super::onReady);
        }

        private void guard(Runnable event) {
            if (failed) {
                return;
            }
            try {
                event.run();
            } catch (RuntimeException e) {
                failed = true;
                call.fail(e);
            }
        }
    }
}
