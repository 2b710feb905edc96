package io.coordkit.samples.limits;

import io.coordkit.samples.calls.CallFailure;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Rejects calls above a rate limit with RESOURCE_EXHAUSTED. The trailer {@code retry-after} says after how many seconds
 * the caller should try again. It is the same as the HTTP header {@code Retry-After}, and rounded up.
 *
 * <p>A stream counts as one call, with any number of messages. With a {@link LeakyBucket}, a call waits for its turn on
 * its thread. So the server's executor must have a thread for each call. Thread-safe.
 */
final class LimitInterceptor implements ServerInterceptor {
    private final RateLimiter limiter;
    private final Set<MethodDescriptor<?, ?>> unlimited;
    private final Function<ServerCall<?, ?>, String> callers;

    /**
     * @param unlimited methods whose calls always pass and are not counted
     * @param callers names the caller of a call, for limits per caller
     */
    LimitInterceptor(
            RateLimiter limiter, Set<MethodDescriptor<?, ?>> unlimited, Function<ServerCall<?, ?>, String> callers) {
        this.limiter = limiter;
        this.unlimited = unlimited;
        this.callers = callers;
    }

    /** The IP address from which a call comes. Callers behind a proxy have the same address. */
    static String address(ServerCall<?, ?> call) {
        return call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress remote
                ? remote.getAddress().getHostAddress()
                : "unknown";
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (unlimited.contains(call.getMethodDescriptor())) {
            return next.startCall(call, headers);
        }
        Decision decision = limiter.request(callers.apply(call));
        if (!decision.passes()) {
            long seconds = Math.max(1, decision.delay().plusNanos(999_999_999).toSeconds());
            Metadata trailers = new Metadata();
            trailers.put(CallFailure.RETRY_AFTER, Long.toString(seconds));
            return refuse(
                    call,
                    Status.RESOURCE_EXHAUSTED.withDescription("too many calls; try again after " + seconds + " s"),
                    trailers);
        }
        try {
            TimeUnit.NANOSECONDS.sleep(decision.delay().toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return refuse(call, Status.UNAVAILABLE.withDescription("the service is shutting down"), new Metadata());
        }
        return next.startCall(call, headers);
    }

    private static <Q> ServerCall.Listener<Q> refuse(ServerCall<Q, ?> call, Status status, Metadata trailers) {
        call.close(status, trailers);
        return new ServerCall.Listener<>() {};
    }
}
