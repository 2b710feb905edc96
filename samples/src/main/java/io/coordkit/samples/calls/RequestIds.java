package io.coordkit.samples.calls;

import io.grpc.Metadata;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/**
 * The IDs by which all log lines about a request can be found, in both services. While a thread works for a request,
 * they are in its MDC, where log lines and Coordkit's transactions read them. Immutable.
 *
 * @param requestId the caller's own ID in the metadata {@code x-request-id}, otherwise the trace ID
 * @param traceId of the W3C header {@code traceparent}
 * @param spanId of the same header
 */
record RequestIds(String requestId, String traceId, String spanId) {
    static final Metadata.Key<String> REQUEST_ID = Metadata.Key.of("x-request-id", Metadata.ASCII_STRING_MARSHALLER);
    static final Metadata.Key<String> TRACEPARENT = Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER);

    /** Other text could forge log lines. */
    private static final Pattern VALID_ID = Pattern.compile("[A-Za-z0-9._:-]{1,64}");

    private static final Pattern VALID_TRACE = Pattern.compile("00-([0-9a-f]{32})-([0-9a-f]{16})-[0-9a-f]{2}");

    /** Reads the IDs of a call, and creates those that are missing or malformed. */
    static RequestIds of(Metadata metadata) {
        Matcher trace = VALID_TRACE.matcher(text(metadata.get(TRACEPARENT)));
        String traceId = trace.matches() ? trace.group(1) : hex(32);
        String spanId = trace.matches() ? trace.group(2) : hex(16);
        String id = text(metadata.get(REQUEST_ID));
        return new RequestIds(VALID_ID.matcher(id).matches() ? id : traceId, traceId, spanId);
    }

    /** The IDs of the request for which this thread works; empty if there is none. */
    static Optional<RequestIds> current() {
        String traceId = text(MDC.get("traceId"));
        String spanId = text(MDC.get("spanId"));
        String requestId = text(MDC.get("requestId"));
        return traceId.isEmpty() || spanId.isEmpty()
                ? Optional.empty()
                : Optional.of(new RequestIds(requestId.isEmpty() ? traceId : requestId, traceId, spanId));
    }

    /** Adds the IDs to the metadata of a call, unless a tracing library has added its own. */
    void addTo(Metadata metadata) {
        if (!metadata.containsKey(REQUEST_ID)) {
            metadata.put(REQUEST_ID, requestId);
        }
        if (!metadata.containsKey(TRACEPARENT)) {
            metadata.put(TRACEPARENT, "00-" + traceId + "-" + spanId + "-01");
        }
    }

    /** Runs a task whose log lines have these IDs. */
    void run(Runnable task) {
        call(() -> {
            task.run();
            return true;
        });
    }

    /** Runs a task whose log lines have these IDs, and returns its result. */
    <T> T call(Supplier<T> task) {
        MDC.put("requestId", requestId);
        MDC.put("traceId", traceId);
        MDC.put("spanId", spanId);
        try {
            return task.get();
        } finally {
            MDC.remove("requestId");
            MDC.remove("traceId");
            MDC.remove("spanId");
        }
    }

    private static String text(@Nullable String value) {
        return value == null ? "" : value;
    }

    private static String hex(int digits) {
        return UUID.randomUUID().toString().replace("-", "").substring(0, digits);
    }
}
