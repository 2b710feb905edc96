package io.coordkit.codec;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.coordkit.txn.Codec;
import java.lang.reflect.Type;

/**
 * JSON codecs that use Jackson 2. They need {@code com.fasterxml.jackson.core:jackson-databind}, and make the same
 * promises as {@link JacksonCodecs}. The types of {@code java.time} also need {@code jackson-datatype-jsr310}.
 *
 * <p>Each method throws an {@code IllegalArgumentException} if the mapper or the type is rejected. Jackson examines a
 * subtype only when it first reads one, so a rejected subtype causes an {@code IOException} at that time.
 */
public final class Jackson2Codecs {
    private Jackson2Codecs() {}

    /** Returns the codec for a class or record, with the default mapper. */
    public static <T> Codec<T> of(Class<T> type) {
        return of(defaultMapper(), type);
    }

    /** Returns the codec for a generic type such as {@code List<Item>}, with the default mapper. */
    public static <T> Codec<T> of(TypeReference<T> type) {
        return of(defaultMapper(), type);
    }

    /** Returns the codec for a type that was found by reflection, with the default mapper. */
    public static Codec<Object> of(Type type) {
        return of(defaultMapper(), type);
    }

    /** Returns the codec for a class or record, with the application's mapper. */
    public static <T> Codec<T> of(ObjectMapper mapper, Class<T> type) {
        return new Jackson2Codec<T>(mapper, type).checked();
    }

    /** Returns the codec for a generic type, with the application's mapper. */
    public static <T> Codec<T> of(ObjectMapper mapper, TypeReference<T> type) {
        return new Jackson2Codec<T>(mapper, type.getType()).checked();
    }

    /** Returns the codec for a type that was found by reflection, with the application's mapper. */
    public static Codec<Object> of(ObjectMapper mapper, Type type) {
        return new Jackson2Codec<>(mapper, type).checked();
    }

    /**
     * Returns a mapper for {@code of} whose codecs read a {@code ZonedDateTime} exactly as the given mapper does, by
     * default in UTC. The written JSON is the same, and the given mapper stays unchanged.
     */
    public static ObjectMapper withMapperTimeZone(ObjectMapper mapper) {
        ObjectMapper copy = mapper.copy();
        if (Jackson2Codec.convertsByDefault(copy)) {
            Jackson2Codec.chooseConversion(copy, true);
        }
        return copy;
    }

    private static ObjectMapper defaultMapper() {
        return JsonMapper.builder()
                .findAndAddModules()
                .disable(
                        SerializationFeature.WRITE_DATES_AS_TIMESTAMPS,
                        SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS,
                        SerializationFeature.FAIL_ON_EMPTY_BEANS)
                .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
                .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                .build();
    }
}
