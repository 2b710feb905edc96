package io.coordkit.txn;

import java.io.IOException;
import java.util.function.Function;

/**
 * A serializer, which converts the requests or results of a participant to bytes and back. Implementations must be
 * thread-safe.
 *
 * <p>Serialization must be deterministic: equal requests must give equal bytes, in every process. A participant
 * recognises a duplicate call by the hash of its request, and refuses a call with other bytes. The bytes stay in
 * databases until the transaction is finished. So a new version of the application must still read what the previous
 * version wrote.
 *
 * <p>Before Coordkit stores a result or the input of a saga, it checks that the codec can read the bytes back. If that
 * fails, the value is rejected.
 *
 * <p>The module {@code coord-codecs} has codecs for protobuf and Jackson.
 *
 * <p>A result that an operator enters is parsed strictly. The codecs for Jackson reject an unknown, missing or
 * duplicate property at any depth, a value of another type, a value that reading would change, text after the JSON,
 * {@code null}, empty input, and a byte order mark. Those for Protobuf reject unknown and duplicate fields, and zero
 * bytes for a message that has fields. With the lite runtime, unknown fields and zero bytes pass. The codec for text
 * rejects a blank text, a trailing line break, and a byte order mark. With your own codec, the bytes must stay the same
 * when they are read and written again, except for their order and white space.
 *
 * @param <T> the type of the objects
 */
public interface Codec<T> extends PayloadReader<T> {

    /**
     * Returns the bytes of the object.
     *
     * @throws IllegalArgumentException if the object cannot be written, or would lose data
     */
    byte[] write(T value);

    /** Returns a codec that uses these functions, for example {@code Order::toByteArray, Order::parseFrom}. */
    static <T> Codec<T> of(Function<? super T, byte[]> writer, PayloadReader<? extends T> reader) {
        return new Codec<>() {
            @Override
            public byte[] write(T value) {
                return writer.apply(value);
            }

            @Override
            public T read(byte[] bytes) throws IOException {
                return reader.read(bytes);
            }
        };
    }

    /** Returns the codec for texts in UTF-8. It rejects malformed texts and bytes, and never replaces a character. */
    static Codec<String> text() {
        return new TextCodec();
    }

    /** Returns the codec that leaves bytes as they are. */
    static Codec<byte[]> bytes() {
        return of(bytes -> bytes, bytes -> bytes);
    }
}
