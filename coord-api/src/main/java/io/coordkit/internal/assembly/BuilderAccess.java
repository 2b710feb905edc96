package io.coordkit.internal.assembly;

import io.coordkit.Coordkit;
import io.coordkit.txn.internal.TransportProvider;
import java.lang.reflect.Method;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the starter tell its {@link Coordkit} bean what the application offers to other services. It uses reflection,
 * because a public method of the builder would expose an internal type to applications.
 */
public final class BuilderAccess {
    private static final Logger log = LoggerFactory.getLogger(BuilderAccess.class);

    private BuilderAccess() {}

    /** The supplier is called only when the application asks for its gRPC services. */
    public static void serve(Coordkit.Builder builder, Supplier<TransportProvider.Served> endpoints) {
        try {
            Method serve = Coordkit.Builder.class.getDeclaredMethod("serve", Supplier.class);
            serve.setAccessible(true);
            serve.invoke(builder, endpoints);
        } catch (ReflectiveOperationException e) {
            log.warn(
                    "GrpcServices.of cannot be used with the starter's Coordkit bean, because a tool has removed or hidden"
                            + " the method Coordkit.Builder.serve. Keep that method, or use GrpcParticipants.service",
                    e);
        }
    }
}
