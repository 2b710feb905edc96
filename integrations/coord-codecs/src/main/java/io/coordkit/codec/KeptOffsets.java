package io.coordkit.codec;

import static com.fasterxml.jackson.annotation.JsonFormat.Feature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.io.IOException;
import java.time.ZonedDateTime;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A mapper without a time zone of its own writes the offset of a {@code ZonedDateTime}, but reads every time in UTC.
 * "9:00 on the day before" would then be another instant. So a codec keeps the offset, and warns once when that gives
 * another value than the application's mapper would. Thread-safe.
 */
final class KeptOffsets {
    private static final Logger log = LoggerFactory.getLogger(KeptOffsets.class);
    private static final Pattern OFFSET = Pattern.compile("\\d ?[+-]\\d\\d(:?\\d\\d)?[\"\\[]");

    private final JsonCodec<?> codec;
    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private volatile boolean hasZonedTimes;

    KeptOffsets(JsonCodec<?> codec) {
        this.codec = codec;
    }

    /** Whether the application's format for {@code ZonedDateTime} says if the mapper converts. */
    static boolean isDecidedBy(JsonFormat.@Nullable Value chosen) {
        return chosen != null && chosen.getFeature(ADJUST_DATES_TO_CONTEXT_TIME_ZONE) != null;
    }

    /**
     * Returns a format for {@code ZonedDateTime} that converts to the mapper's time zone, or keeps the offset.
     *
     * @param chosen what the application has set for this type, which comes first
     */
    static JsonFormat.Value format(boolean converts, JsonFormat.@Nullable Value chosen) {
        JsonFormat.Value empty = JsonFormat.Value.empty();
        return (converts
                        ? empty.withFeature(ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                        : empty.withoutFeature(ADJUST_DATES_TO_CONTEXT_TIME_ZONE))
                .withOverrides(chosen);
    }

    /** Notes a type that the codec reads. */
    void note(Class<?> type) {
        if (type == ZonedDateTime.class) {
            hasZonedTimes = true;
        }
    }

    /** Takes a value that the codec has read. Reads the JSON a second time only if it may have such an offset. */
    void check(String typeName, String json, Object value) {
        if (hasZonedTimes && !hasWarned.get() && OFFSET.matcher(json).find()) {
            if (differsFromMapper(json, value) && hasWarned.compareAndSet(false, true)) {
                log.warn(
                        "The codec for {} keeps the offset of a ZonedDateTime that your mapper would convert to UTC."
                                + " To get UTC, create the codec with withMapperTimeZone(mapper) of JacksonCodecs or"
                                + " Jackson2Codecs. To keep the offset without this warning, give the property"
                                + " @JsonFormat(without = ADJUST_DATES_TO_CONTEXT_TIME_ZONE)",
                        typeName);
            }
        }
    }

    private boolean differsFromMapper(String json, Object value) {
        try {
            Object converted = codec.parseInMapperZone(json);
            return converted != null && !codec.show(converted).equals(codec.show(value));
        } catch (IOException | RuntimeException e) { // the codec also reads some values that the mapper cannot
            return false;
        }
    }
}
