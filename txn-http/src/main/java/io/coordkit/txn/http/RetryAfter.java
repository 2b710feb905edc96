package io.coordkit.txn.http;

import io.coordkit.internal.concurrent.DelayedTasks;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers the requests whose answer had the header {@code Retry-After} (RFC 9110, section 10.2.3). Only their retries
 * wait, so an answer to one request never delays the others. Thread-safe.
 */
final class RetryAfter {
    private static final Duration MAX_DELAY = Duration.ofMinutes(1);
    private static final int MAX_REQUESTS = 10_000;

    private final DelayedTasks alarms;
    private final Map<List<String>, Long> ends = new ConcurrentHashMap<>();

    RetryAfter(DelayedTasks alarms) {
        this.alarms = alarms;
    }

    void note(HttpMessage request, int status, HttpMessage answer) {
        if ((status != 429 && status != 503) || ends.size() >= MAX_REQUESTS) {
            return;
        }
        Duration wait = Collections.min(List.of(requested(answer), MAX_DELAY));
        if (wait.compareTo(Duration.ZERO) > 0) {
            List<String> key = key(request);
            long end = alarms.nanoTime() + wait.toNanos();
            ends.put(key, end);
            var _ = alarms.after(wait, () -> ends.remove(key, end));
        }
    }

    /** Returns how long the request must still wait. */
    Duration left(HttpMessage request) {
        Long end = ends.isEmpty() ? null : ends.get(key(request));
        return end == null ? Duration.ZERO : Duration.ofNanos(Math.max(0, end - alarms.nanoTime()));
    }

    private static List<String> key(HttpMessage request) {
        return HttpProtocol.REPEATED.stream().map(request::header).toList();
    }

    /** A date is compared with the server's own clock, if the answer tells its time. */
    private static Duration requested(HttpMessage answer) {
        String value = answer.header("retry-after");
        if (value.matches("[0-9]{0,18}")) {
            return Duration.ofSeconds(Long.parseLong("0" + value));
        }
        try {
            String now = answer.header("date");
            return Duration.between(now.isEmpty() ? Instant.now() : date(now), date(value));
        } catch (DateTimeParseException e) {
            return Duration.ZERO;
        }
    }

    private static Instant date(String text) {
        return DateTimeFormatter.RFC_1123_DATE_TIME.parse(text, Instant::from);
    }
}
