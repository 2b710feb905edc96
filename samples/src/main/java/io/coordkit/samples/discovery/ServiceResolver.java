package io.coordkit.samples.discovery;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tells a gRPC channel the addresses of a service. The channel distributes its calls over all servers that are healthy:
 * it asks the standard health service of each one. gRPC calls these methods one at a time.
 */
final class ServiceResolver extends NameResolver {
    /** The health check needs the module {@code grpc-services}. The empty name stands for the whole server. */
    private static final Map<String, ?> SERVICE_CONFIG = Map.of(
            "loadBalancingConfig", List.of(Map.of("round_robin", Map.of())),
            "healthCheckConfig", Map.of("serviceName", ""));

    private final String service;
    private final KnownAddresses known;
    private final Args args;
    private final Runnable changed = this::changed;
    private @Nullable Listener2 channel;

    ServiceResolver(String service, KnownAddresses known, Args args) {
        this.service = service;
        this.known = known;
        this.args = args;
    }

    @Override
    public String getServiceAuthority() {
        return service;
    }

    @Override
    public void start(Listener2 listener) {
        channel = listener;
        known.addListener(changed);
        changed();
    }

    /** gRPC calls this after a connection has failed. */
    @Override
    public void refresh() {
        known.refresh();
    }

    @Override
    public void shutdown() {
        known.removeListener(changed);
        channel = null;
    }

    private void changed() {
        args.getSynchronizationContext().execute(this::tell);
    }

    private void tell() {
        KnownAddresses.Latest latest = known.latest();
        if (channel == null) {
            return;
        }
        if (!latest.addresses().isEmpty()) {
            var _ = channel.onResult2(ResolutionResult.newBuilder()
                    .setAddressesOrError(StatusOr.fromValue(latest.addresses().entrySet().stream()
                            .map(address ->
                                    new EquivalentAddressGroup(address.getValue(), attributes(address.getKey())))
                            .toList()))
                    .setServiceConfig(args.getServiceConfigParser().parseServiceConfig(SERVICE_CONFIG))
                    .build());
        } else if (latest.problem().isPresent()) {
            channel.onError(Status.UNAVAILABLE.withDescription(latest.problem().get()));
        }
    }

    /** With TLS, the certificate of a server must name the host in its own address. */
    private static Attributes attributes(String address) {
        return Attributes.newBuilder()
                .set(EquivalentAddressGroup.ATTR_AUTHORITY_OVERRIDE, address)
                .build();
    }
}
