package io.coordkit.txn.grpc;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.EquivalentAddressGroup;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Grpc;
import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.util.ForwardingLoadBalancer;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Keeps a channel with one connection away from the instances that are shutting down. gRPC's {@code pick_first} always
 * begins with the first address of a name, and such an instance may still accept connections for outcome queries. So
 * when {@link EarlyReconnect} replaces the connection, the addresses of these instances come last. Thread-safe.
 */
final class ClosingAddresses implements ClientInterceptor {
    /** The longest shutdown of Coordkit. After that, the address may belong to a new instance. */
    private static final long REMEMBERED_NANOS = Duration.ofSeconds(15).toNanos();

    private final LongSupplier ticker;
    private final Map<SocketAddress, Long> lastSeen = new ConcurrentHashMap<>();

    private ClosingAddresses(LongSupplier ticker) {
        this.ticker = ticker;
    }

    /** Builds a channel that connects to such an address only if no other one accepts the connection. */
    static ManagedChannel avoidedBy(ManagedChannelBuilder<?> builder, LongSupplier ticker) {
        ClosingAddresses closing = new ClosingAddresses(ticker);
        return ChannelPolicy.set(builder, closing::pickFirst).intercept(closing).build();
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                Listener<A> noting = new SimpleForwardingClientCallListener<>(listener) {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (RefusalStatuses.isClosing(status)) {
                            SocketAddress address = getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
                            if (address != null) {
                                lastSeen.put(address, ticker.getAsLong());
                            }
                        }
                        super.onClose(status, trailers);
                    }
                };
                super.start(noting, headers);
            }
        };
    }

    private LoadBalancer pickFirst(LoadBalancer.Helper helper) {
        LoadBalancer pickFirst = Objects.requireNonNull(
                        LoadBalancerRegistry.getDefaultRegistry().getProvider("pick_first"))
                .newLoadBalancer(helper);
        return new ForwardingLoadBalancer() {
            @Override
            protected LoadBalancer delegate() {
                return pickFirst;
            }

            @Override
            public Status acceptResolvedAddresses(ResolvedAddresses resolved) {
                return pickFirst.acceptResolvedAddresses(resolved.toBuilder()
                        .setAddresses(closingLast(resolved.getAddresses()))
                        .build());
            }
        };
    }

    private List<EquivalentAddressGroup> closingLast(List<EquivalentAddressGroup> instances) {
        long now = ticker.getAsLong();
        lastSeen.values().removeIf(seen -> now - seen >= REMEMBERED_NANOS);
        Set<SocketAddress> closing = Set.copyOf(lastSeen.keySet());
        return instances.stream()
                .sorted(Comparator.comparing(
                        instance -> instance.getAddresses().stream().anyMatch(closing::contains)))
                .toList();
    }
}
