package io.coordkit.codec;

import io.coordkit.txn.Codec;
import java.lang.reflect.Type;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * JSON codecs that use Jackson 3. They need {@code tools.jackson.core:jackson-databind}, and are thread-safe.
 *
 * <ul>
 *   <li>Serialization is deterministic: equal values give equal bytes. Properties, maps and sets are sorted, so a
 *       {@code LinkedHashMap} or {@code LinkedHashSet} loses its order. Lists keep theirs. Do not use
 *       {@code @JsonIdentityInfo}.
 *   <li>Writing a value throws an {@code IllegalArgumentException} if data would be lost, for example a field without a
 *       getter. The message names the class and the property. If the class itself shows that risk, a warning is logged
 *       when the codec is created. See {@code docs/reference/values.md}.
 *   <li>A receiver rejects a new try, action or message if it would have to round a number, such as 19.99 for a
 *       {@code long}. A direct call of {@link Codec#read} does round, so that stored values stay readable.
 *   <li>Unknown properties are ignored. Missing ones are null, zero or false. But reading throws an
 *       {@code IOException} if a number or boolean would become zero or false while an unknown property has a value of
 *       its JSON type. The property has then probably been renamed.
 *   <li>Reading throws an {@code IOException} for malformed JSON, empty input, {@code null}, and text after the value.
 *       Its message does not quote the data.
 *   <li>The name of a class is never read from data. Default typing, {@code Id.CLASS}, {@code Id.MINIMAL_CLASS} and
 *       properties of the type {@code Class} are rejected.
 * </ul>
 *
 * <p>The default mapper has the modules that are on the class path. It writes times in ISO 8601, and enums by name. It
 * reads what the default mapper of {@link Jackson2Codecs} writes, and the reverse.
 *
 * <p>The application's own mapper is copied, and stays unchanged. Creating a codec is slow, so keep it in a constant.
 *
 * <p>Each method throws an {@code IllegalArgumentException} if the mapper or the type is rejected. Jackson examines a
 * subtype only when it first reads one, so a rejected subtype causes an {@code IOException} at that time.
 *
 * <p>A field or getter whose {@code @JsonIgnoreProperties} names properties is not checked for lost data. If your own
 * codec wraps one of these codecs, the receiver does not reject numbers that it must round.
 *
 * <h2>Values that are rejected</h2>
 *
 * <p>Each written value is read back, and compared with the original field by field, so your classes need no
 * {@code equals}. These values would not arrive unchanged:
 *
 * <ul>
 *   <li>A field that Jackson does not write. Use a record, a getter or {@code @JsonProperty}. If it need not arrive, as
 *       with a cached hash code, mark it {@code transient} or {@code @JsonIgnore}.
 *   <li>A number in a {@code Map<String, Object>} with more digits than a {@code double} has. Declare it as
 *       {@code BigDecimal}.
 *   <li>A subclass with data that the declared class lacks. Use {@code @JsonTypeInfo(use = Id.NAME)} with
 *       {@code @JsonSubTypes}.
 *   <li>A {@code java.sql.Timestamp} with fractions of a millisecond. Use {@code Instant}.
 *   <li>A result or a saga's input that Jackson cannot instantiate. Add a no-argument constructor, or
 *       {@code @JsonCreator}. You may send a request or message of such a class, but only its getters are checked, and
 *       the receiver needs another class.
 * </ul>
 *
 * <h2>Changes that are not reported</h2>
 *
 * <ul>
 *   <li>With your own Jackson mapper, a time keeps its instant, but may lose its time zone. The codec then warns once.
 *       With Spring Boot's mapper, an {@code OffsetDateTime} arrives in UTC, and a {@code ZonedDateTime} keeps its
 *       offset ({@code +01:00}) but loses its region ({@code Europe/Berlin}). Coordkit's default mapper keeps both.
 *   <li>If your mapper has a time zone, times arrive in that zone. Without one, Jackson normally reads a
 *       {@code ZonedDateTime} in UTC. The codec overrides this, keeps the offset, and warns once. To silence the
 *       warning, annotate the property with {@code @JsonFormat(without = ADJUST_DATES_TO_CONTEXT_TIME_ZONE)}. To get
 *       UTC instead, create the codec with {@code withMapperTimeZone(mapper)} from {@code JacksonCodecs} or
 *       {@code Jackson2Codecs}.
 *   <li>A collection or a number may arrive as another class. For example, a {@code Long} in a
 *       {@code Map<String, Object>} can become an {@code Integer}. An empty value may arrive as null. Maps and sets
 *       lose their order. A {@code Date} keeps only milliseconds, and 19.90 in a {@code Map<String, Object>} becomes
 *       19.9.
 *   <li>An instance of a subclass that adds no data arrives as the declared class. A value that is declared as
 *       {@code Object} arrives as plain maps, lists, strings and numbers.
 *   <li>If your own codec, serializer, getter or {@code @JsonFormat} pattern drops data, Coordkit treats the loss as
 *       intended. For example, a pattern without seconds loses the seconds.
 * </ul>
 */
public final class JacksonCodecs {
    private JacksonCodecs() {}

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
        return new Jackson3Codec<T>(mapper, type).checked();
    }

    /** Returns the codec for a generic type, with the application's mapper. */
    public static <T> Codec<T> of(ObjectMapper mapper, TypeReference<T> type) {
        return new Jackson3Codec<T>(mapper, type.getType()).checked();
    }

    /** Returns the codec for a type that was found by reflection, with the application's mapper. */
    public static Codec<Object> of(ObjectMapper mapper, Type type) {
        return new Jackson3Codec<>(mapper, type).checked();
    }

    /**
     * Returns a mapper for {@code of} whose codecs read a {@code ZonedDateTime} exactly as the given mapper does, by
     * default in UTC. Other codecs keep the offset, unless their mapper has a time zone of its own. The written JSON is
     * the same, and the given mapper stays unchanged.
     */
    public static ObjectMapper withMapperTimeZone(ObjectMapper mapper) {
        return Jackson3Codec.convertsByDefault(mapper) ? Jackson3Codec.withConversion(mapper, true) : mapper;
    }

    private static ObjectMapper defaultMapper() {
        return JsonMapper.builder()
                .findAndAddModules()
                .disable(EnumFeature.READ_ENUMS_USING_TO_STRING, EnumFeature.WRITE_ENUMS_USING_TO_STRING)
                // Jackson 2 reads the number 1 as February.
                .disable(DateTimeFeature.ONE_BASED_MONTHS)
                .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
                .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                // Otherwise a final collection with only a getter would stay empty.
                .enable(MapperFeature.USE_GETTERS_AS_SETTERS, MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
                .build();
    }
}
