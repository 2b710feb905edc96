package io.coordkit.txn.grpc;

import io.grpc.ClientStreamTracer;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer.PickResult;
import io.grpc.LoadBalancer.Subchannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * One connection of a {@link ConnectionBalancer}, and so one instance of the service. It never connects a second time,
 * because it might then reach another instance. Only the balancer changes its state. Thread-safe.
 */
final class BalancedConnection {
    private static final long MAX_AGE_NANOS = Duration.ofSeconds(15).toNanos();
    private static final long QUIET_NANOS = Duration.ofSeconds(1).toNanos();

    enum State {
        CONNECTING,
        /** An attempt to connect has failed, and gRPC makes further ones. */
        FAILING,
        READY,
        /** Connected, but its calls wait for the result of a {@link ConnectionProbe}. */
        PROBED,
        CLOSED
    }

    /** Learns from the ends of calls that a connection may be of no use. Any thread may call it. */
    interface Observer {
        /** A call has timed out on a connection that {@linkplain #isQuiet is quiet}. */
        void unanswered();

        /** A call has ended with UNAVAILABLE, as when its instance is shutting down. */
        void unavailable(BalancedConnection connection);
    }

    private final Subchannel subchannel;
    private final EquivalentAddressGroup address;
    private final LongSupplier ticker;
    private final long created;
    private final Observer observer;
    private volatile State state = State.CONNECTING;
    private volatile long lastAnswer;

    BalancedConnection(Subchannel subchannel, EquivalentAddressGroup address, LongSupplier ticker, Observer observer) {
        this.subchannel = subchannel;
        this.address = address;
        this.ticker = ticker;
        this.created = ticker.getAsLong();
        this.lastAnswer = created - QUIET_NANOS;
        this.observer = observer;
    }

    EquivalentAddressGroup address() {
        return address;
    }

    State state() {
        return state;
    }

    void enter(State next) {
        state = next;
    }

    boolean isConnected() {
        State now = state;
        return now == State.READY || now == State.PROBED;
    }

    boolean isOld() {
        return ticker.getAsLong() - created >= MAX_AGE_NANOS;
    }

    /** Whether no call was answered in the last second. */
    boolean isQuiet() {
        return ticker.getAsLong() - lastAnswer >= QUIET_NANOS;
    }

    /** Running calls continue, and gRPC closes the socket after the last one. */
    void close() {
        state = State.CLOSED;
        subchannel.shutdown();
    }

    /** Sends a call through this connection. */
    PickResult pick(Consumer<Status> onEnd) {
        ClientStreamTracer tracer = new ClientStreamTracer() {
            @Override
            public void streamClosed(Status status) {
                switch (status.getCode()) {
                    case DEADLINE_EXCEEDED, CANCELLED -> {
                        if (isQuiet()) {
                            observer.unanswered();
                        }
                    }
                    case UNAVAILABLE -> observer.unavailable(BalancedConnection.this);
                    default -> lastAnswer = ticker.getAsLong();
                }
                onEnd.accept(status);
            }
        };
        return PickResult.withSubchannel(subchannel, new ClientStreamTracer.Factory() {
            @Override
            public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
                return tracer;
            }
        });
    }
}
