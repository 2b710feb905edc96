package io.coordkit.txn.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.internal.SharedSecrets;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.Payload;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.internal.PayloadSize;
import io.coordkit.txn.internal.TxnNames;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.TryReply;
import java.net.URI;
import java.util.Arrays;

/**
 * Reads the answer to a call, an outcome query or a message. Proxies and gateways answer with any status, so only
 * Coordkit's own headers show who has answered. For all other answers, the methods throw a {@link TxnException}: the
 * outcome is unknown.
 *
 * <p>Messages never quote an answer of another program, because it may repeat the request with its secret.
 */
final class ReceivedAnswer {
    private final URI server;
    private final SharedSecrets secrets;
    private final HttpMessage request;
    private final int status;
    private final HttpMessage answer;

    ReceivedAnswer(URI server, SharedSecrets secrets, HttpMessage request, int status, HttpMessage answer) {
        this.server = server;
        this.secrets = secrets;
        this.request = request;
        this.status = status;
        this.answer = answer;
    }

    /** Whether an instance that is shutting down has answered, or a load balancer that has chosen such an instance. */
    boolean isUnavailable() {
        return status == 503
                && answer.header("retry-after").isEmpty()
                && !answer.header(HttpProtocol.ANSWER).equals(HttpProtocol.name(AnswerKind.BUSY));
    }

    TryReply toCall() {
        return switch (kind()) {
            case DONE ->
                answer.headers().containsKey(HttpProtocol.RESULT_LENGTH)
                        ? result()
                        : TryReply.of(new BranchReply.Done());
            case READ_ONLY -> TryReply.of(new BranchReply.ReadOnly());
            case REFUSED -> TryReply.of(refusal());
            case BUSY -> throw new ParticipantBusyException("The participant at " + server + " is busy", null);
            default -> throw unknown("its " + HttpProtocol.ANSWER + " does not fit a call");
        };
    }

    TryReply toSagaCall() {
        if (kind() == AnswerKind.READ_ONLY) {
            throw unknown("its " + HttpProtocol.ANSWER + " does not fit the call of a saga");
        }
        return toCall();
    }

    /** Returns this answer if it acknowledges a message. */
    ReceivedAnswer toDelivery() {
        return switch (kind()) {
            case DONE -> this;
            case BUSY -> throw new ParticipantBusyException("The destination at " + server + " is busy", null);
            default -> throw unknown("its " + HttpProtocol.ANSWER + " does not fit a message");
        };
    }

    InquiryReply toInquiry() {
        return switch (kind()) {
            case UNDECIDED -> new InquiryReply.Undecided();
            case CONFIRM -> new InquiryReply.Confirm(epoch());
            case CANCEL -> new InquiryReply.Cancel(epoch(), text());
            default -> throw unknown("its " + HttpProtocol.ANSWER + " does not fit an inquiry");
        };
    }

    private AnswerKind kind() {
        String marker = answer.header(HttpProtocol.ANSWER);
        if (marker.isEmpty()) {
            throw unknown("it lacks the header " + HttpProtocol.ANSWER + ". "
                    + (status / 100 == 3
                            ? "Redirects are not followed: configure the final URL"
                            : "Check the URL, and the proxies and filters before the service"));
        }
        AnswerKind kind = Arrays.stream(AnswerKind.values())
                .filter(each -> HttpProtocol.name(each).equals(marker))
                .findFirst()
                .orElseThrow(() -> unknown("this version does not know its " + HttpProtocol.ANSWER));
        if (kind == AnswerKind.ERROR) {
            throw new TxnException(server + " answered with status " + status + ": " + text(), null);
        }
        if (kind.status != status) {
            throw unknown("'" + marker + "' needs the status " + kind.status);
        }
        for (String name : HttpProtocol.REPEATED) {
            if (request.headers().containsKey(name) && !answer.header(name).equals(request.header(name))) {
                throw unknown("it does not repeat the header " + name + " of the request");
            }
        }
        return kind;
    }

    private String text() {
        return HttpProtocol.cut(secrets.hideIn(new String(answer.body(), UTF_8)));
    }

    private TryReply result() {
        String declared = answer.header(HttpProtocol.RESULT_LENGTH);
        if (HttpProtocol.isTooLong(declared) && declared.length() <= HttpProtocol.MAX_DIGITS) {
            return PayloadSize.refusal(Long.parseLong(declared));
        }
        if (!declared.equals(Integer.toString(answer.body().length))) {
            throw unknown("the length of its body is not that in " + HttpProtocol.RESULT_LENGTH);
        }
        return TryReply.done(Payload.of(answer.body()));
    }

    private BranchReply refusal() {
        String businessCode = answer.header(HttpProtocol.BUSINESS_CODE);
        return Arrays.stream(BranchReply.Code.values())
                .filter(code -> code.name().equals(answer.header(HttpProtocol.REFUSAL)))
                .map(code -> new BranchReply.Refused(code, text())
                        .withBusinessCode(TxnNames.isBusinessCode(businessCode) ? businessCode : ""))
                .findFirst()
                .orElseThrow(() -> unknown("this version does not know its " + HttpProtocol.REFUSAL));
    }

    private long epoch() {
        try {
            return HttpProtocol.positive(answer.header(HttpProtocol.EPOCH));
        } catch (IllegalArgumentException e) {
            throw unknown("its " + HttpProtocol.EPOCH + " is missing or malformed");
        }
    }

    private TxnException unknown(String why) {
        return new TxnException(
                "The answer with status " + status + " from " + server + " does not count: " + why, null);
    }
}
