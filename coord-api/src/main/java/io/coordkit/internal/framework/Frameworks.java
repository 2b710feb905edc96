package io.coordkit.internal.framework;

/**
 * The frameworks that may have a transaction on a thread. Static, because a lock client or a coordinator does not know the
 * application's data sources. Thread-safe.
 */
public final class Frameworks {
    public static final ApplicationFramework ON_CLASS_PATH = ApplicationFramework.onClassPath();

    private Frameworks() {}
}
