package io.coordkit.txn.internal;

import io.coordkit.txn.PayloadReader;
import java.io.IOException;

/**
 * A reader that can tell whether its type holds the value that was sent. Its {@link #read} does not check that, because
 * confirms, cancels and compensations must read whatever is stored. The messages of its exceptions never quote data.
 */
public interface ExactReader<T> extends PayloadReader<T> {
    /**
     * Returns the same object as {@link #read}.
     *
     * @throws IOException also if the value would change, for example from 19.99 to 19
     */
    T readExactly(byte[] bytes) throws IOException;

    /** Whether the type has every property that the bytes have. Reading ignores the others. */
    boolean hasAllProperties(byte[] bytes) throws IOException;
}
