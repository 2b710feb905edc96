package io.coordkit.config.internal;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads durations such as {@code 30s} and {@code PT30S}. */
public final class DurationParser {
    private static final Pattern SIMPLE = Pattern.compile("([+-]?\\d+)([a-z]+)");
    private static final Map<String, ChronoUnit> UNITS = Map.of(
            "ns", ChronoUnit.NANOS,
            "us", ChronoUnit.MICROS,
            "ms", ChronoUnit.MILLIS,
            "s", ChronoUnit.SECONDS,
            "m", ChronoUnit.MINUTES,
            "h", ChronoUnit.HOURS,
            "d", ChronoUnit.DAYS);

    private DurationParser() {}

    /** Returns the duration; empty if the text is none. Only 0 needs no unit. */
    public static Optional<Duration> withUnit(String text) {
        if (text.equals("0")) {
            return Optional.of(Duration.ZERO);
        }
        Matcher simple = SIMPLE.matcher(text.toLowerCase(Locale.ROOT));
        try {
            return simple.matches()
                    ? Optional.ofNullable(UNITS.get(simple.group(2)))
                            .map(unit -> Duration.of(Long.parseLong(simple.group(1)), unit))
                    : Optional.of(Duration.parse(text));
        } catch (DateTimeParseException | NumberFormatException | ArithmeticException e) {
            return Optional.empty();
        }
    }

    /** As {@link #withUnit}, but a number without a unit means milliseconds, as in Spring. */
    public static Optional<Duration> ofSetting(String text) {
        return withUnit(text).or(() -> withUnit(text + "ms"));
    }
}
