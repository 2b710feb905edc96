package io.coordkit.txn.grpc;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The channel of a URI with {@code ?balance=true}. Its load balancer is a {@link ConnectionBalancer}. Thread-safe. */
final class BalancedChannel extends ManagedChannel {
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private final ManagedChannel channel;

    /** Returns the supertype, so that the JVM loads this class only for a URI that needs it. */
    static ManagedChannel of(ManagedChannelBuilder<?> builder) {
        return new BalancedChannel(builder, System::nanoTime, PROBE_TIMEOUT);
    }

    BalancedChannel(ManagedChannelBuilder<?> builder, LongSupplier ticker, Duration probeTimeout) {
        this.channel = ChannelPolicy.set(
                        builder,
                        helper -> new ConnectionBalancer(helper, new ConnectionProbe(this, probeTimeout), ticker))
                .build();
    }

    /** Does nothing. {@link EarlyReconnect} would replace all connections, where the balancer replaces single ones. */
    @Override
    public void enterIdle() {}

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        return channel.newCall(method, options);
    }

    @Override
    public String authority() {
        return channel.authority();
    }

    @Override
    public ConnectivityState getState(boolean requestConnection) {
        return channel.getState(requestConnection);
    }

    @Override
    public void resetConnectBackoff() {
        channel.resetConnectBackoff();
    }

    @Override
    public ManagedChannel shutdown() {
        channel.shutdown();
        return this;
    }

    @Override
    public ManagedChannel shutdownNow() {
        channel.shutdownNow();
        return this;
    }

    @Override
    public boolean isShutdown() {
        return channel.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return channel.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return channel.awaitTermination(timeout, unit);
    }
}
