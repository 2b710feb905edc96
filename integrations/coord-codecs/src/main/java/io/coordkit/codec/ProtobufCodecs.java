package io.coordkit.codec;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.coordkit.txn.Codec;

/**
 * Codecs for protobuf messages. They need {@code com.google.protobuf:protobuf-java}, and are thread-safe.
 *
 * <p>Equal messages give equal bytes, because the entries of maps are sorted. {@code toByteArray()} does not sort them.
 * Unknown fields are kept. Zero bytes are valid: they are the message in which no field is set.
 */
public final class ProtobufCodecs {
    private ProtobufCodecs() {}

    /**
     * Returns the codec for a generated class.
     *
     * @throws IllegalArgumentException if protoc has not generated the class
     */
    public static <M extends MessageLite> Codec<M> of(Class<M> type) {
        Parser<? extends MessageLite> parser = defaultInstance(type).getParserForType();
        return new ProtobufCodec<>(parser, bytes -> type.cast(parser.parseFrom(bytes)));
    }

    /** Returns the codec that reads with this parser, for example {@code Charge.parser()}. It needs no reflection. */
    public static <M extends MessageLite> Codec<M> of(Parser<M> parser) {
        return new ProtobufCodec<>(parser, parser::parseFrom);
    }

    private static MessageLite defaultInstance(Class<? extends MessageLite> type) {
        try {
            return type.cast(type.getMethod("getDefaultInstance").invoke(null));
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(
                    type.getName() + " has no accessible method getDefaultInstance(). Use a class that protoc has"
                            + " generated, or pass its parser",
                    e);
        }
    }
}
