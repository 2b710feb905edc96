package io.coordkit.samples.limits;

import io.coordkit.samples.service.Shown;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A rate limit, as written on the command line: {@code token-bucket:100/s,burst=20,per=caller}.
 *
 * @param calls how many calls can pass per period; 1 to 1,000,000, or 10,000 for a sliding window
 * @param period 1 ms to 1 day
 * @param burst for a token bucket, how many calls can pass at once. For a leaky bucket, how many calls can wait
 * @param perCaller whether each caller has its own limit
 */
record Limit(Algorithm algorithm, int calls, Duration period, int burst, boolean perCaller) {
    /** The form of a limit, for messages. */
    static final String SHAPE = "ALGORITHM:CALLS/PERIOD[,burst=N][,per=caller]";

    private static final int MAX_CALLS = 1_000_000;
    private static final int MAX_TIMES = 10_000;
    /** How long calls can wait by default in a leaky bucket. */
    private static final Duration SHORT_WAIT = Duration.ofSeconds(1);

    private static final Duration MAX_WAIT = Duration.ofSeconds(10);
    private static final Map<String, Duration> UNITS = Map.of(
            "ms", Duration.ofMillis(1),
            "s", Duration.ofSeconds(1),
            "min", Duration.ofMinutes(1),
            "h", Duration.ofHours(1),
            "d", Duration.ofDays(1));
    private static final Pattern FORMAT =
            Pattern.compile("([a-z-]+):(\\d{1,7})/(\\d{0,8})(ms|s|min|h|d)(?:,burst=(\\d{1,7}))?(,per=caller)?");

    /**
     * Checks the ranges.
     *
     * @throws IllegalArgumentException if a value is out of range; the message names it
     */
    Limit {
        int most = algorithm == Algorithm.SLIDING_WINDOW ? MAX_TIMES : MAX_CALLS;
        check("the calls of a " + algorithm, calls, 1, most);
        check("the period in ms", period.toMillis(), 1, Duration.ofDays(1).toMillis());
        check("burst", burst, algorithm == Algorithm.LEAKY_BUCKET ? 0 : 1, MAX_CALLS);
        if (algorithm == Algorithm.LEAKY_BUCKET) {
            long fitting = MAX_WAIT.toMillis() * calls / period.toMillis();
            if (burst > fitting) {
                throw new IllegalArgumentException("burst must be at most " + fitting + ", so that no call waits for"
                        + " more than " + MAX_WAIT.toSeconds() + " s, was " + burst);
            }
        }
    }

    private static void check(String what, long value, long least, long most) {
        if (value < least || value > most) {
            throw new IllegalArgumentException(
                    String.format(Locale.ROOT, "%s must be from %,d to %,d, was %,d", what, least, most, value));
        }
    }

    /**
     * Reads a limit. Case and spaces do not matter.
     *
     * @throws IllegalArgumentException if the text is malformed; the message says what is wrong
     */
    static Limit parse(String text) {
        Matcher matcher = FORMAT.matcher(text.toLowerCase(Locale.ROOT).replaceAll("\\s", ""));
        Algorithm algorithm =
                matcher.matches() ? Algorithm.named(matcher.group(1)).orElse(null) : null;
        if (algorithm == null) {
            throw new IllegalArgumentException("must be 'off' or look like token-bucket:100/s or " + SHAPE
                    + "; the algorithms are token-bucket, leaky-bucket, fixed-window and sliding-window, and the"
                    + " periods ms, s, min, h, d, also with a number, such as 10s; was " + Shown.quoted(text));
        }
        int calls = Integer.parseInt(matcher.group(2));
        int count = matcher.group(3).isEmpty() ? 1 : Integer.parseInt(matcher.group(3));
        Duration period = UNITS.getOrDefault(matcher.group(4), Duration.ZERO).multipliedBy(count);
        String burst = matcher.group(5);
        if (burst != null && !algorithm.hasBurst()) {
            throw new IllegalArgumentException("a " + algorithm + " has no burst, was " + Shown.quoted(text));
        }
        return new Limit(
                algorithm,
                calls,
                period,
                burst == null ? defaultBurst(algorithm, calls, period) : Integer.parseInt(burst),
                matcher.group(6) != null);
    }

    private static int defaultBurst(Algorithm algorithm, int calls, Duration period) {
        return algorithm == Algorithm.LEAKY_BUCKET
                ? (int) (SHORT_WAIT.toMillis() * calls / Math.max(SHORT_WAIT.toMillis(), period.toMillis()))
                : calls;
    }

    long periodMicros() {
        return period.toNanos() / 1_000;
    }

    /** How many calls a bucket gains or loses in a time, in microseconds. */
    double callsIn(long micros) {
        return (double) micros * calls / periodMicros();
    }

    /** The time for a number of calls, in microseconds; rounded up. */
    long timeFor(double count) {
        return (long) Math.ceil(count * periodMicros() / calls);
    }

    /** The limit as on the command line. */
    @Override
    public String toString() {
        return algorithm + ":" + calls + "/" + period.toMillis() + "ms"
                + (algorithm.hasBurst() ? ",burst=" + burst : "") + (perCaller ? ",per=caller" : "");
    }
}
