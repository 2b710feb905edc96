package io.coordkit.testkit.id;

/** The order of IDs that a generator promises. {@link IdGeneratorContract} checks it. */
public enum IdOrder {
    /** If an ID is requested after another ID was received, the later ID is greater. This applies across threads. */
    STRICT,
    /** Each thread receives ascending IDs. */
    IN_EACH_THREAD,
    /** No order is promised. */
    NONE
}
