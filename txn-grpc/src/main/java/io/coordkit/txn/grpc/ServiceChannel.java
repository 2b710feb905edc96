package io.coordkit.txn.grpc;

import com.google.common.util.concurrent.ListenableFuture;
import io.coordkit.config.Settings;
import io.coordkit.internal.admission.CallLimit;
import io.coordkit.internal.classpath.VersionConflict;
import io.coordkit.txn.TxnException;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import java.net.URI;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A channel for the calls of sagas or for messages, with its secret and its timeout. Thread-safe. */
final class ServiceChannel {
    private final Channel channel;
    private final EarlyReconnect reconnect;
    private final CallLimit limit;
    /** Null if the channel belongs to the application. */
    private final @Nullable ManagedChannel own;

    private ServiceChannel(Channel channel, Access access, CallLimit limit, @Nullable ManagedChannel own) {
        this.channel = SecretHeader.on(channel, access);
        this.reconnect = new EarlyReconnect(channel, System::nanoTime);
        this.limit = limit;
        this.own = own;
    }

    static ServiceChannel given(Channel channel, Access access, CallLimit limit) {
        GeneratedCode.load();
        return new ServiceChannel(channel, access, limit, null);
    }

    static ServiceChannel open(URI uri, Settings settings, CallLimit limit) {
        Access access = GrpcEndpointProvider.access(settings);
        GeneratedCode.load();
        ManagedChannel channel = VersionConflict.explaining(() -> GrpcEndpointProvider.channel(uri, settings));
        return new ServiceChannel(channel, access, limit, channel);
    }

    /**
     * Makes a call. It fails at once if the server is unreachable, because the caller retries it by its own schedule.
     *
     * @param repeats tells whether an answer repeats the values of the request. Only then does it count
     * @param refusal returns the reply if a failure is a refusal
     */
    <Q, A, R> CompletionStage<R> call(
            MethodDescriptor<Q, A> method,
            Q request,
            String trace,
            Predicate<A> repeats,
            Function<A, R> yes,
            Function<Throwable, Optional<R>> refusal,
            ClientInterceptor... headers) {
        reconnect.begin();
        CallOptions options =
                CallOptions.DEFAULT.withDeadlineAfter(limit.ofThisCall().toNanos(), TimeUnit.NANOSECONDS);
        Channel traced = ClientInterceptors.intercept(channel, TraceHeaders.sending(trace));
        Channel withHeaders = ClientInterceptors.intercept(traced, headers);
        ListenableFuture<A> ack =
                RootContext.call(() -> ClientCalls.futureUnaryCall(withHeaders.newCall(method, options), request));
        Function<A, R> checked = answer -> {
            if (!repeats.test(answer)) {
                throw new TxnException(
                        "The answer to " + method.getFullMethodName() + " from " + channel.authority()
                                + " does not count: it does not repeat the request's values. Check the address",
                        null);
            }
            return yes.apply(answer);
        };
        return ClientStages.of(reconnect, ack, checked, refusal);
    }

    /** The application's channel may have interceptors that block. */
    boolean mayBlock() {
        return own == null;
    }

    void close() {
        if (own != null) {
            own.shutdownNow();
        }
    }
}
