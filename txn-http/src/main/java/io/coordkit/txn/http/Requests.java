package io.coordkit.txn.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.internal.LogContext;
import io.coordkit.outbox.internal.RemoteDestination;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.TxnNames;
import io.coordkit.txn.spi.TxnOrigin;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Writes calls, inquiries and messages as HTTP requests. {@link ReceivedRequest} reads them. */
final class Requests {
    private Requests() {}

    static Message of(BranchCall call, boolean wantsResult) {
        Map<String, String> headers = about(Wire.name(call.operation()), call.gid(), call.branch(), call.origin());
        headers.put(Wire.PARTICIPANT, call.participant());
        headers.put(Wire.ATTEMPT, Integer.toString(call.attempt()));
        if (wantsResult) {
            headers.put(Wire.WANTS_RESULT, "1");
        }
        if (!call.reason().isEmpty()) {
            headers.put(Wire.REASON, Wire.encode(Wire.cut(call.reason())));
        }
        return withBody(headers, call.payload().toByteArray());
    }

    static Message of(Inquiry inquiry) {
        Map<String, String> headers = about(Wire.INQUIRE, inquiry.gid(), inquiry.branch(), inquiry.origin());
        headers.put(Wire.PARTICIPANT, inquiry.participant());
        headers.put(Wire.PAYLOAD_HASH, inquiry.payloadHash());
        headers.values().removeIf(String::isEmpty);
        return new Message(headers, new byte[0]);
    }

    static Message of(String operation, SagaCall call) {
        Map<String, String> headers = headers(operation, LogContext.currentTrace());
        headers.put(Wire.RUN, call.run());
        headers.put(Wire.STEP, call.step());
        headers.put(Wire.SAGA_ID, call.sagaId());
        headers.put(Wire.SAGA_NAME, call.sagaName());
        headers.put(Wire.PARTICIPANT, call.participant());
        headers.put(Wire.SENT_AT, Long.toString(call.sentAt().toEpochMilli()));
        if (call.isRepeat()) {
            headers.put(Wire.REPEAT, "1");
        }
        if (call.isForwardOnly()) {
            headers.put(Wire.FORWARD_ONLY, "1");
        }
        return withBody(headers, call.request().toByteArray());
    }

    static Message forget(String participant, List<String> runs) {
        Map<String, String> headers = headers(Wire.FORGET, LogContext.currentTrace());
        headers.put(Wire.PARTICIPANT, TxnNames.participant(participant));
        return withBody(headers, String.join("\n", SagaCall.checkRuns(runs)).getBytes(UTF_8));
    }

    static Message delivery(io.coordkit.outbox.Message message) {
        Map<String, String> headers = headers(Wire.DELIVER, RemoteDestination.trace(message));
        headers.put(Wire.DESTINATION, message.destination());
        headers.put(Wire.MESSAGE_ID, message.id());
        headers.put(Wire.ATTEMPT, Integer.toString(message.attempt()));
        message.key().ifPresent(key -> headers.put(Wire.KEY, Wire.encode(key)));
        return withBody(headers, message.bytes());
    }

    private static Message withBody(Map<String, String> headers, byte[] body) {
        headers.put(Wire.PAYLOAD_LENGTH, Integer.toString(body.length));
        return new Message(headers, body);
    }

    private static Map<String, String> about(String operation, String gid, String branch, TxnOrigin origin) {
        Map<String, String> headers = headers(operation, LogContext.currentTrace());
        headers.put(Wire.GID, gid);
        headers.put(Wire.BRANCH, branch);
        headers.put(Wire.HOME, origin.home());
        headers.put(Wire.COORDINATOR, origin.coordinator());
        headers.put(Wire.EPOCH, Long.toString(origin.epoch()));
        headers.put(Wire.DEADLINE, Long.toString(origin.deadline().toEpochMilli()));
        return headers;
    }

    private static Map<String, String> headers(String operation, String trace) {
        Map<String, String> headers = new HashMap<>();
        headers.put(Wire.CONTENT_TYPE, Wire.BYTES);
        headers.put(Wire.FORMAT, Wire.FORMAT_2);
        headers.put(Wire.OPERATION, operation);
        if (!trace.isEmpty()) {
            headers.put(Wire.TRACEPARENT, trace);
        }
        return headers;
    }
}
