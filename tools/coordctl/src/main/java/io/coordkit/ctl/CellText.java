package io.coordkit.ctl;

import io.coordkit.console.internal.section.RewordedCell;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Converts the values of cells to text, for people or as JSON. {@link Terminal} escapes the control characters. */
final class CellText {
    private CellText() {}

    static String plain(@Nullable Object value) {
        if (value instanceof Duration duration) {
            return rounded(duration);
        }
        if (value instanceof Collection<?> many) {
            return many.isEmpty() ? "-" : many.stream().map(CellText::plain).collect(Collectors.joining(", "));
        }
        return value == null || value.equals("") ? "-" : value.toString();
    }

    /** Returns the two largest units, such as {@code 3h12m}. */
    private static String rounded(Duration time) {
        if (time.isNegative()) {
            return "-" + rounded(time.negated());
        }
        if (time.toDays() > 0) {
            return time.toDays() + "d" + time.toHoursPart() + "h";
        }
        if (time.toHours() > 0) {
            return time.toHours() + "h" + time.toMinutesPart() + "m";
        }
        if (time.toMinutes() > 0) {
            return time.toMinutes() + "m" + time.toSecondsPart() + "s";
        }
        return time.toSeconds() > 0 ? time.toSeconds() + "s" : time.toMillis() + "ms";
    }

    /** Instants and durations become strings in ISO-8601. */
    static String json(@Nullable Object value) {
        if (value instanceof RewordedCell reworded) {
            return json(reworded.code());
        }
        if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .map(entry -> json(String.valueOf(entry.getKey())) + ":" + json(entry.getValue()))
                    .collect(Collectors.joining(",", "{", "}"));
        }
        if (value instanceof Collection<?> many) {
            return many.stream().map(CellText::json).collect(Collectors.joining(",", "[", "]"));
        }
        if (value == null
                || value instanceof Boolean
                || (value instanceof Number number && Double.isFinite(number.doubleValue()))) {
            return String.valueOf(value);
        }
        return '"' + value.toString().replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
