package io.coordkit.internal.budget;

/**
 * What the parts of one kit have in common on the application's pools. They are all opened for the same tenant. So parts
 * with the same object share spare connections even behind a wrapper, which may prepare a connection for a tenant.
 * Immutable.
 */
public final class KitOnPool {
    private final int poolSize;

    /** @param poolSize the user's setting for pools whose size cannot be read; 0 if there is none */
    public KitOnPool(int poolSize) {
        this.poolSize = poolSize;
    }

    public int poolSize() {
        return poolSize;
    }
}
