package io.coordkit.txn.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.Decision;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The names and limits of the protocol. They are described in {@code txn-http/PROTOCOL.md}, and never change. */
final class HttpProtocol {
    static final String FORMAT = "coordkit-format";
    static final String OPERATION = "coordkit-operation";
    static final String GID = "coordkit-gid";
    static final String BRANCH = "coordkit-branch";
    static final String HOME = "coordkit-home";
    static final String COORDINATOR = "coordkit-coordinator";
    static final String EPOCH = "coordkit-epoch";
    static final String DEADLINE = "coordkit-deadline";
    static final String PARTICIPANT = "coordkit-participant";
    static final String ATTEMPT = "coordkit-attempt";
    static final String PAYLOAD_LENGTH = "coordkit-payload-length";
    static final String PAYLOAD_HASH = "coordkit-payload-hash";
    static final String WANTS_RESULT = "coordkit-wants-result";
    static final String REASON = "coordkit-reason";
    static final String ANSWER = "coordkit-answer";
    static final String RESULT_LENGTH = "coordkit-result-length";
    static final String REFUSAL = "coordkit-refusal";
    static final String BUSINESS_CODE = "coordkit-business-code";
    static final String RUN = "coordkit-run";
    static final String STEP = "coordkit-step";
    static final String SAGA_ID = "coordkit-saga-id";
    static final String SAGA_NAME = "coordkit-saga-name";
    static final String SENT_AT = "coordkit-sent-at";
    static final String FORWARD_ONLY = "coordkit-forward-only";
    static final String REPEAT = "coordkit-repeat";
    static final String ACTION_DONE = "coordkit-action-done";
    static final String DESTINATION = "coordkit-destination";
    static final String MESSAGE_ID = "coordkit-message-id";
    static final String KEY = "coordkit-key";
    static final String HEADERS = "coordkit-headers";
    static final String TRACEPARENT = "traceparent";
    static final String AUTHORIZATION = "authorization";
    static final String CONTENT_TYPE = "content-type";
    static final String CONTENT_LENGTH = "content-length";

    /** The headers that an answer repeats from its request, if the request has them. */
    static final List<String> REPEATED = List.of(GID, BRANCH, RUN, STEP, MESSAGE_ID, OPERATION);

    /** The same number as in the metadata of gRPC, whose names these headers have. */
    static final String FORMAT_2 = "2";

    /** The operation of an outcome query. */
    static final String INQUIRE = "inquire";

    static final String ACT = "act";
    static final String COMPENSATE = "compensate";
    static final String FORGET = "forget";
    static final String DELIVER = "deliver";

    static final String BYTES = "application/octet-stream";
    static final int MAX_BODY = Payload.MAX_BYTES;

    /** A number with so many digits fits into a {@code long}. */
    static final int MAX_DIGITS = 18;

    /** The longest time for which a client can wait for an answer. */
    static final Duration MAX_CALL = Duration.ofMinutes(10);

    private HttpProtocol() {}

    /** Returns the name of a constant in headers, such as {@code can-commit}. */
    static String name(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Cuts a reason to the length that a log keeps. Servers reject long headers. */
    static String cut(String reason) {
        return Decision.abort(reason).reason();
    }

    /** Returns any text as the value of a header. */
    static String encode(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }

    /** The reverse of {@link #encode}. A plus sign stands for itself. */
    static String decode(String encoded) {
        return URLDecoder.decode(encoded.replace("+", "%2B"), UTF_8);
    }

    /** Whether the header {@code Content-Length} has this value for a body beyond the limit. */
    static boolean isTooLong(@Nullable String contentLength) {
        return contentLength != null
                && contentLength.matches("[0-9]+")
                && (contentLength.length() > MAX_DIGITS || Long.parseLong(contentLength) > MAX_BODY);
    }

    /**
     * Returns the number in a header.
     *
     * @throws IllegalArgumentException unless it is 1 or greater
     */
    static long positive(String value) {
        long number = Long.parseLong(value);
        if (number < 1) {
            throw new IllegalArgumentException("must be 1 or greater");
        }
        return number;
    }
}
