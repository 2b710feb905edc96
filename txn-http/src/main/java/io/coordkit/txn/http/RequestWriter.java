package io.coordkit.txn.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.internal.logging.LogContext;
import io.coordkit.outbox.internal.MessageHeaders;
import io.coordkit.outbox.internal.RemoteDestination;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.txn.internal.TxnNames;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.TxnOrigin;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Writes calls, outcome queries and messages as HTTP requests. {@link ReceivedRequest} reads them. */
final class RequestWriter {
    private RequestWriter() {}

    static HttpMessage of(BranchCall call, boolean wantsResult) {
        Map<String, String> headers =
                about(HttpProtocol.name(call.operation()), call.gid(), call.branch(), call.origin());
        headers.put(HttpProtocol.PARTICIPANT, call.participant());
        headers.put(HttpProtocol.ATTEMPT, Integer.toString(call.attempt()));
        if (wantsResult) {
            headers.put(HttpProtocol.WANTS_RESULT, "1");
        }
        if (!call.reason().isEmpty()) {
            headers.put(HttpProtocol.REASON, HttpProtocol.encode(HttpProtocol.cut(call.reason())));
        }
        return withBody(headers, call.payload().toByteArray());
    }

    static HttpMessage of(Inquiry inquiry) {
        Map<String, String> headers = about(HttpProtocol.INQUIRE, inquiry.gid(), inquiry.branch(), inquiry.origin());
        headers.put(HttpProtocol.PARTICIPANT, inquiry.participant());
        headers.put(HttpProtocol.PAYLOAD_HASH, inquiry.payloadHash());
        headers.values().removeIf(String::isEmpty);
        return new HttpMessage(headers, new byte[0]);
    }

    static HttpMessage of(String operation, SagaCall call) {
        Map<String, String> headers = headers(operation, LogContext.currentTrace());
        headers.put(HttpProtocol.RUN, call.run());
        headers.put(HttpProtocol.STEP, call.step());
        headers.put(HttpProtocol.SAGA_ID, call.sagaId());
        headers.put(HttpProtocol.SAGA_NAME, call.sagaName());
        headers.put(HttpProtocol.PARTICIPANT, call.participant());
        headers.put(HttpProtocol.SENT_AT, Long.toString(call.sentAt().toEpochMilli()));
        if (call.isRepeat()) {
            headers.put(HttpProtocol.REPEAT, "1");
        }
        if (call.isActionDone()) {
            headers.put(HttpProtocol.ACTION_DONE, "1");
        }
        if (call.isForwardOnly()) {
            headers.put(HttpProtocol.FORWARD_ONLY, "1");
        }
        return withBody(headers, call.request().toByteArray());
    }

    static HttpMessage forget(String participant, List<String> runs) {
        Map<String, String> headers = headers(HttpProtocol.FORGET, LogContext.currentTrace());
        headers.put(HttpProtocol.PARTICIPANT, TxnNames.participant(participant));
        return withBody(headers, String.join("\n", SagaCall.checkRuns(runs)).getBytes(UTF_8));
    }

    static HttpMessage delivery(io.coordkit.outbox.Message message) {
        Map<String, String> headers = headers(HttpProtocol.DELIVER, RemoteDestination.trace(message));
        headers.put(HttpProtocol.DESTINATION, message.destination());
        headers.put(HttpProtocol.MESSAGE_ID, message.id());
        headers.put(HttpProtocol.ATTEMPT, Integer.toString(message.attempt()));
        message.key().ifPresent(key -> headers.put(HttpProtocol.KEY, HttpProtocol.encode(key)));
        if (!message.headers().isEmpty()) {
            headers.put(HttpProtocol.HEADERS, MessageHeaders.encode(message.headers()));
        }
        return withBody(headers, message.bytes());
    }

    private static HttpMessage withBody(Map<String, String> headers, byte[] body) {
        headers.put(HttpProtocol.PAYLOAD_LENGTH, Integer.toString(body.length));
        return new HttpMessage(headers, body);
    }

    private static Map<String, String> about(String operation, String gid, String branch, TxnOrigin origin) {
        Map<String, String> headers = headers(operation, LogContext.currentTrace());
        headers.put(HttpProtocol.GID, gid);
        headers.put(HttpProtocol.BRANCH, branch);
        headers.put(HttpProtocol.HOME, origin.home());
        headers.put(HttpProtocol.COORDINATOR, origin.coordinator());
        headers.put(HttpProtocol.EPOCH, Long.toString(origin.epoch()));
        headers.put(HttpProtocol.DEADLINE, Long.toString(origin.deadline().toEpochMilli()));
        return headers;
    }

    private static Map<String, String> headers(String operation, String trace) {
        Map<String, String> headers = new HashMap<>();
        headers.put(HttpProtocol.CONTENT_TYPE, HttpProtocol.BYTES);
        headers.put(HttpProtocol.FORMAT, HttpProtocol.FORMAT_2);
        headers.put(HttpProtocol.OPERATION, operation);
        if (!trace.isEmpty()) {
            headers.put(HttpProtocol.TRACEPARENT, trace);
        }
        return headers;
    }
}
