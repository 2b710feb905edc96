package io.coordkit.txn.internal;

import io.coordkit.txn.Codec;
import io.coordkit.txn.PayloadReader;
import java.io.IOException;
import java.util.Objects;

/** Checks the application's values while they can still be rejected. Works with every codec. */
public final class PayloadChecks {
    private PayloadChecks() {}

    /** Reads a value that has just arrived. Confirms, cancels and compensations use {@link PayloadReader#read}. */
    public static <T> T readNew(PayloadReader<T> reader, byte[] bytes) throws IOException {
        return reader instanceof ExactReader<T> exact ? exact.readExactly(bytes) : reader.read(bytes);
    }

    /**
     * Returns the bytes of a value that the same codec must read later, such as a result.
     *
     * @throws IllegalArgumentException if the codec cannot write the value, or cannot read it back
     */
    public static <T> byte[] writeReadable(Codec<T> codec, T value) {
        byte[] bytes = codec.write(value);
        try {
            Objects.requireNonNull(codec.read(bytes.clone()), "The codec has read null");
            return bytes;
        } catch (IOException | RuntimeException e) {
            // The message of another codec may quote the data.
            throw new IllegalArgumentException(
                    codec instanceof ExactReader
                            ? e.getMessage()
                            : value.getClass().getName() + " cannot be read back by its codec: "
                                    + e.getClass().getSimpleName(),
                    e);
        }
    }
}
