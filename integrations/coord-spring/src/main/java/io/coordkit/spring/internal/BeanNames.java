package io.coordkit.spring.internal;

/** The names by which several packages of the starter refer to beans. */
public final class BeanNames {
    /** The starter's TCC coordinator. */
    public static final String TCC = "coordkitTcc";

    public static final String TWO_PHASE = "coordkitTwoPhase";
    /** Begins the value of a setting that names a client of the application, such as {@code app:redis}. */
    public static final String CLIENT_PREFIX = "app:";

    private BeanNames() {}
}
