package io.coordkit.txn.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.TryReply;
import java.util.HashMap;
import java.util.Map;

/** What a {@link TxnHandler} answers to a request. An adapter sends it unchanged. Immutable. */
public final class HttpAnswer {
    private final int status;
    private final Map<String, String> headers;
    private final byte[] body;

    private HttpAnswer(int status, Map<String, String> headers, byte[] body) {
        this.status = status;
        this.headers = headers;
        this.body = body;
    }

    /** The status code. */
    public int status() {
        return status;
    }

    /** The headers, without {@code Content-Length}. */
    public Map<String, String> headers() {
        return headers;
    }

    /** A copy of the body, which may have zero bytes. */
    public byte[] body() {
        return body.clone();
    }

    static HttpAnswer to(BranchCall call, TryReply reply) {
        return vote(reply).about(call);
    }

    static HttpAnswer vote(TryReply reply) {
        if (reply.reply() instanceof BranchReply.Refused refused) {
            HttpAnswer answer = of(AnswerKind.REFUSED, refused.reason())
                    .with(HttpProtocol.REFUSAL, refused.code().name());
            return refused.businessCode().isEmpty()
                    ? answer
                    : answer.with(HttpProtocol.BUSINESS_CODE, refused.businessCode());
        }
        if (reply.reply() instanceof BranchReply.ReadOnly) {
            return of(AnswerKind.READ_ONLY, "");
        }
        return reply.result()
                .map(result -> of(AnswerKind.DONE.status, AnswerKind.DONE, HttpProtocol.BYTES, result.toByteArray())
                        .with(HttpProtocol.RESULT_LENGTH, Integer.toString(result.size())))
                .orElseGet(HttpAnswer::done);
    }

    static HttpAnswer to(Inquiry inquiry, InquiryReply reply) {
        HttpAnswer answer = of(AnswerKind.UNDECIDED, "");
        if (reply instanceof InquiryReply.Confirm confirm) {
            answer = of(AnswerKind.CONFIRM, "").with(HttpProtocol.EPOCH, Long.toString(confirm.epoch()));
        } else if (reply instanceof InquiryReply.Cancel cancel) {
            answer = of(AnswerKind.CANCEL, cancel.reason()).with(HttpProtocol.EPOCH, Long.toString(cancel.epoch()));
        }
        return answer.about(inquiry.gid(), inquiry.branch(), HttpProtocol.INQUIRE);
    }

    static HttpAnswer done() {
        return of(AnswerKind.DONE, "");
    }

    static HttpAnswer busy(String who) {
        return of(AnswerKind.BUSY, "The " + who + " is busy; its service has logged the cause");
    }

    HttpAnswer about(BranchCall call) {
        return about(call.gid(), call.branch(), HttpProtocol.name(call.operation()));
    }

    static HttpAnswer error(int status, String explanation) {
        return of(status, AnswerKind.ERROR, explanation);
    }

    private static HttpAnswer of(AnswerKind kind, String text) {
        return of(kind.status, kind, text);
    }

    private static HttpAnswer of(int status, AnswerKind kind, String text) {
        return of(
                status, kind, "text/plain;charset=utf-8", HttpProtocol.cut(text).getBytes(UTF_8));
    }

    private static HttpAnswer of(int status, AnswerKind kind, String type, byte[] body) {
        return new HttpAnswer(
                status,
                Map.of(
                        HttpProtocol.ANSWER,
                        HttpProtocol.name(kind),
                        HttpProtocol.CONTENT_TYPE,
                        type,
                        "cache-control",
                        "no-store"),
                body);
    }

    private HttpAnswer about(String gid, String branch, String operation) {
        return with(HttpProtocol.GID, gid).with(HttpProtocol.BRANCH, branch).with(HttpProtocol.OPERATION, operation);
    }

    HttpAnswer lastOfConnection() {
        return with("connection", "close");
    }

    HttpAnswer with(String name, String value) {
        Map<String, String> more = new HashMap<>(headers);
        more.put(name, value);
        return new HttpAnswer(status, Map.copyOf(more), body);
    }

    @Override
    public String toString() {
        return "HttpAnswer[" + status + " " + headers.get(HttpProtocol.ANSWER) + ", " + body.length + " bytes]";
    }
}
