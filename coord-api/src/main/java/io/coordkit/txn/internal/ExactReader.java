package io.coordkit.txn.internal;

import io.coordkit.txn.PayloadReader;
import java.io.IOException;
import java.util.Optional;

/**
 * A reader that can tell whether its type holds the value that was sent. Its {@link #read} rejects only a
 * {@link #renamedProperty}, and may round, because confirms, cancels and compensations must read stored values. The
 * messages of its exceptions never quote data.
 */
public interface ExactReader<T> extends PayloadReader<T> {
    /**
     * Returns the same object as {@link #read}.
     *
     * @throws IOException also if the value would change, for example from 19.99 to 19
     */
    T readExactly(byte[] bytes) throws IOException;

    /** As {@link #readExactly}, but a {@link #renamedProperty} is read as 0 or false. Pass the object to no step. */
    default T readForComparison(byte[] bytes) throws IOException {
        return readExactly(bytes);
    }

    /** Whether the type has every property that the bytes have. Reading ignores the others. */
    boolean hasAllProperties(byte[] bytes) throws IOException;

    /** Whether the bytes can be read exactly, and have the properties that the type writes, and no others. */
    boolean hasSameProperties(byte[] bytes) throws IOException;

    /** Whether both are read as the same value, apart from the zones of times and the notation of numbers. */
    boolean isEquivalent(byte[] first, byte[] second) throws IOException;

    /**
     * Finds a primitive property that the bytes lack, provided that an unknown property has a value of its JSON type.
     * The writer has then probably renamed the property, and it would be read as 0 or false. Either fact alone is usual
     * when a class grows or shrinks.
     *
     * @return the name of the primitive property
     */
    Optional<String> renamedProperty(byte[] bytes) throws IOException;
}
