package io.coordkit.internal.logging;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/**
 * The transaction and the trace that a thread works for. While a task runs, log lines have them in their MDC, under the
 * keys {@code gid}, {@code traceId} and {@code spanId}. Tracing libraries write the last two as well, so the trace of a
 * request is known without a dependency on such a library. Immutable.
 *
 * @param gid the global ID of the transaction
 * @param traceparent the value of the W3C header {@code traceparent}; empty if there is no trace
 */
public record LogContext(String gid, String traceparent) {
    private static final Pattern TRACEPARENT = Pattern.compile("00-([0-9a-f]{32})-([0-9a-f]{16})-[0-9a-f]{2}");
    private static final Pattern TRACE = Pattern.compile("[0-9a-f]{32}");
    private static final Pattern SPAN = Pattern.compile("[0-9a-f]{16}");

    /** Returns the context of a transaction that begins or continues on this thread. */
    public static LogContext here(String gid) {
        return new LogContext(gid, currentTrace());
    }

    /** Returns the {@code traceparent} of the current thread; empty if there is none. */
    public static String currentTrace() {
        String trace = first("traceId", "trace_id"); // of Micrometer, and of OpenTelemetry's agent
        String span = first("spanId", "span_id");
        return TRACE.matcher(trace).matches() && SPAN.matcher(span).matches() ? "00-" + trace + "-" + span + "-01" : "";
    }

    private static String first(String key, String otherKey) {
        String value = MDC.get(key);
        return Objects.requireNonNullElse(value == null ? MDC.get(otherKey) : value, "");
    }

    /** Runs a task in this context. */
    public void run(Runnable task) {
        call(() -> {
            task.run();
            return true;
        });
    }

    /** Runs a task in this context, and returns its result. */
    public <T> T call(Supplier<T> task) {
        Map<String, @Nullable String> before = new TreeMap<>();
        put("gid", gid, before);
        Matcher trace = TRACEPARENT.matcher(traceparent);
        if (trace.matches()) {
            put("traceId", trace.group(1), before);
            put("spanId", trace.group(2), before);
        }
        try {
            return task.get();
        } finally {
            before.forEach((key, value) -> {
                if (value == null) {
                    MDC.remove(key);
                } else {
                    MDC.put(key, value);
                }
            });
        }
    }

    private static void put(String key, String value, Map<String, @Nullable String> before) {
        before.put(key, MDC.get(key));
        MDC.put(key, value);
    }
}
