package io.coordkit;

import io.coordkit.internal.SharedSecrets;

/**
 * Tells who may call a service: only clients with a shared secret, or every client. Use {@code HttpAccess} of the module
 * {@code txn-http}, or {@code Access} of {@code txn-grpc}. Applications cannot add further kinds. Immutable.
 */
public abstract class ServiceAccess {
    final SharedSecrets shared;

    /** Internal: only Coordkit's modules extend this class. */
    protected ServiceAccess(SharedSecrets secrets) {
        shared = secrets;
    }
}
