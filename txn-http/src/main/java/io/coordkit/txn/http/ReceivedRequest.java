package io.coordkit.txn.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.internal.logging.LogContext;
import io.coordkit.internal.logging.LogText;
import io.coordkit.outbox.internal.MessageHeaders;
import io.coordkit.outbox.internal.MessageLimits;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.txn.Payload;
import io.coordkit.txn.internal.TxnNames;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads a call, an outcome query or a message from the headers of a request. If a header is missing or malformed, the
 * methods throw an {@link IllegalArgumentException} that names the header.
 */
final class ReceivedRequest {
    private final Function<String, @Nullable String> headers;

    ReceivedRequest(Function<String, @Nullable String> headers) {
        this.headers = headers;
    }

    String operation() {
        return optional(HttpProtocol.OPERATION);
    }

    Inquiry inquiry() {
        requireFormat();
        Inquiry inquiry = new Inquiry(
                read(HttpProtocol.GID, TxnNames::gid), read(HttpProtocol.BRANCH, TxnNames::branch), origin());
        String participant = optional(HttpProtocol.PARTICIPANT).isEmpty() ? "" : participant();
        return optional(HttpProtocol.PAYLOAD_HASH).isEmpty()
                ? inquiry.about(participant, "")
                : read(HttpProtocol.PAYLOAD_HASH, hash -> inquiry.about(participant, hash));
    }

    BranchCall call(byte[] body) {
        requireCompleteBody(body);
        return new BranchCall(
                read(HttpProtocol.GID, TxnNames::gid),
                read(HttpProtocol.BRANCH, TxnNames::branch),
                participant(),
                read(HttpProtocol.OPERATION, ReceivedRequest::tccOperation),
                attempt(),
                origin(),
                Payload.of(body),
                optional(HttpProtocol.REASON).isEmpty() ? "" : read(HttpProtocol.REASON, ReceivedRequest::reason));
    }

    SagaCall sagaCall(byte[] body) {
        requireCompleteBody(body);
        return SagaCall.of(
                        name(HttpProtocol.RUN),
                        name(HttpProtocol.STEP),
                        name(HttpProtocol.SAGA_ID),
                        name(HttpProtocol.SAGA_NAME),
                        participant(),
                        read(HttpProtocol.SENT_AT, millis -> Instant.ofEpochMilli(Long.parseLong(millis))))
                .withRequest(Payload.of(body))
                .withRepeat(optional(HttpProtocol.REPEAT).equals("1"))
                .withActionDone(optional(HttpProtocol.ACTION_DONE).equals("1"))
                .withForwardOnly(optional(HttpProtocol.FORWARD_ONLY).equals("1"));
    }

    List<String> endedRuns(byte[] body) {
        requireCompleteBody(body);
        return SagaCall.checkRuns(List.of(new String(body, UTF_8).split("\n", SagaCall.MAX_FORGOTTEN + 1)));
    }

    io.coordkit.outbox.Message delivery(byte[] body) {
        requireCompleteBody(body);
        String key = headers.apply(HttpProtocol.KEY) == null ? null : read(HttpProtocol.KEY, HttpProtocol::decode);
        return io.coordkit.outbox.Message.of(name(HttpProtocol.MESSAGE_ID), name(HttpProtocol.DESTINATION), key, body)
                .withHeaders(MessageHeaders.decode(optional(HttpProtocol.HEADERS)))
                .withAttempt(attempt())
                .withTraceparent(optional(HttpProtocol.TRACEPARENT));
    }

    String participant() {
        return read(HttpProtocol.PARTICIPANT, TxnNames::participant);
    }

    private String name(String header) {
        return read(header, value -> MessageLimits.name("it", value));
    }

    private int attempt() {
        return read(HttpProtocol.ATTEMPT, value -> (int) Math.min(HttpProtocol.positive(value), Integer.MAX_VALUE));
    }

    boolean wantsResult(BranchCall call) {
        return call.operation() == Operation.TRY
                && optional(HttpProtocol.WANTS_RESULT).equals("1");
    }

    /** The trace of this thread, if the application's own filters have set one. Otherwise, that of the sender. */
    LogContext context(String gid) {
        LogContext here = LogContext.here(gid);
        return here.traceparent().isEmpty() ? new LogContext(gid, optional(HttpProtocol.TRACEPARENT)) : here;
    }

    private void requireCompleteBody(byte[] body) {
        requireFormat();
        if (read(HttpProtocol.PAYLOAD_LENGTH, Integer::parseInt) != body.length) {
            throw new IllegalArgumentException(
                    "the body has " + body.length + " bytes, but the header " + HttpProtocol.PAYLOAD_LENGTH
                            + " has another number. Let no proxy or filter change or consume the body");
        }
    }

    private void requireFormat() {
        read(HttpProtocol.FORMAT, format -> {
            if (!format.equals(HttpProtocol.FORMAT_2)) {
                throw new IllegalArgumentException("this version knows format " + HttpProtocol.FORMAT_2);
            }
            return format;
        });
    }

    private TxnOrigin origin() {
        return new TxnOrigin(
                read(HttpProtocol.HOME, TxnNames::home),
                read(HttpProtocol.COORDINATOR, TxnNames::coordinator),
                read(HttpProtocol.EPOCH, HttpProtocol::positive),
                read(HttpProtocol.DEADLINE, millis -> Instant.ofEpochMilli(Long.parseLong(millis))));
    }

    private static Operation tccOperation(String name) {
        return Arrays.stream(Operation.values())
                .filter(operation -> HttpProtocol.name(operation).equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("this version does not know that operation"));
    }

    private static String reason(String encoded) {
        return HttpProtocol.cut(HttpProtocol.decode(encoded));
    }

    private String optional(String name) {
        return Objects.requireNonNullElse(headers.apply(name), "");
    }

    private <T> T read(String name, Function<String, T> parse) {
        String value = headers.apply(name);
        if (value == null) {
            throw new IllegalArgumentException("the header " + name + " is missing");
        }
        try {
            return parse.apply(value);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("the header " + name + " is malformed: " + LogText.brief(e), e);
        }
    }
}
