package io.coordkit.txn.grpc;

import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;
import io.grpc.LoadBalancerRegistry;
import io.grpc.ManagedChannelBuilder;
import io.grpc.NameResolver;
import java.util.Objects;
import java.util.function.Function;

/** Gives a channel a load balancer that can use objects of that channel. gRPC finds balancers only by name. */
final class ChannelPolicy extends LoadBalancerProvider {
    private static final NameResolver.Args.Key<Function<LoadBalancer.Helper, LoadBalancer>> FACTORY =
            NameResolver.Args.Key.create("coordkit-balancer");
    private static final ChannelPolicy POLICY = new ChannelPolicy();

    private ChannelPolicy() {}

    /** @param factory is called at the channel's first call, and whenever the channel has been idle */
    static ManagedChannelBuilder<?> set(
            ManagedChannelBuilder<?> builder, Function<LoadBalancer.Helper, LoadBalancer> factory) {
        LoadBalancerRegistry.getDefaultRegistry().register(POLICY);
        return builder.setNameResolverArg(FACTORY, factory).defaultLoadBalancingPolicy(POLICY.getPolicyName());
    }

    /** Copies of Coordkit in several class loaders may share one registry. */
    @Override
    public String getPolicyName() {
        return "coordkit_" + System.identityHashCode(this);
    }

    @Override
    public boolean isAvailable() {
        return true;
    }

    @Override
    public int getPriority() {
        return 5;
    }

    @Override
    public LoadBalancer newLoadBalancer(LoadBalancer.Helper helper) {
        return Objects.requireNonNull(helper.getNameResolverArgs().getArg(FACTORY))
                .apply(helper);
    }
}
