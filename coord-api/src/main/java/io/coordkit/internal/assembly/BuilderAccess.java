package io.coordkit.internal.assembly;

import io.coordkit.Coordkit;
import io.coordkit.txn.internal.TransportProvider;
import java.lang.reflect.Method;
import java.util.function.Supplier;

/**
 * Lets the starter tell its {@link Coordkit} bean what the application offers to other services. It uses reflection,
 * because a public method of the builder would expose an internal type to applications.
 */
public final class BuilderAccess {
    private BuilderAccess() {}

    /** The supplier is called only when the application asks for its gRPC services. */
    public static void serve(Coordkit.Builder builder, Supplier<TransportProvider.Served> endpoints) {
        try {
            Method serve = Coordkit.Builder.class.getDeclaredMethod("serve", Supplier.class);
            serve.setAccessible(true);
            serve.invoke(builder, endpoints);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Coordkit.Builder.serve cannot be called", e);
        }
    }
}
