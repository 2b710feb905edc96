package io.coordkit.samples.calls;

import io.grpc.BindableService;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Rejects calls with RESOURCE_EXHAUSTED while too many others are running. Otherwise a rush of callers would wait for
 * so long that all of them give up, although the service works as fast as it can. Thread-safe.
 */
public final class MaxCalls implements ServerInterceptor {
    private final int max;
    private final Semaphore free;

    private MaxCalls(int max) {
        this.max = max;
        this.free = new Semaphore(max);
    }

    /** Lets at most {@code max} calls of the service run at the same time. */
    public static BindableService of(int max, BindableService service) {
        MaxCalls interceptor = new MaxCalls(max);
        return () -> ServerInterceptors.intercept(service, interceptor);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (!free.tryAcquire()) {
            Metadata trailers = new Metadata();
            trailers.put(CallFailure.RETRY_AFTER, "1");
            call.close(
                    Status.RESOURCE_EXHAUSTED.withDescription(
                            "the service is busy with " + max + " other calls, so nothing was done; try again"),
                    trailers);
            return new ServerCall.Listener<>() {};
        }
        try {
            return new Counted<>(next.startCall(call, headers), free);
        } catch (RuntimeException e) {
            free.release();
            throw e;
        }
    }

    /** gRPC reports the end of each call once, after the service has returned. */
    private static final class Counted<Q> extends SimpleForwardingServerCallListener<Q> {
        private final Semaphore free;
        private final AtomicBoolean ended = new AtomicBoolean();

        Counted(ServerCall.Listener<Q> service, Semaphore free) {
            super(service);
            this.free = free;
        }

        @Override
        public void onComplete() {
            end();
            super.onComplete();
        }

        @Override
        public void onCancel() {
            end();
            super.onCancel();
        }

        private void end() {
            if (ended.compareAndSet(false, true)) {
                free.release();
            }
        }
    }
}
