package io.coordkit.codec;

import io.coordkit.txn.Codec;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The codecs of each version of Jackson, with its default mapper. */
@SuppressWarnings("ImmutableEnumChecker") // only a cache
enum Jackson {
    TWO,
    THREE;

    private final Map<Type, Codec<Object>> codecs = new ConcurrentHashMap<>();

    Codec<Object> codec(Type type) {
        return codecs.computeIfAbsent(type, this::newCodec);
    }

    Codec<Object> newCodec(Type type) {
        return this == TWO ? Jackson2Codecs.of(type) : JacksonCodecs.of(type);
    }
}
