package io.coordkit.txn.grpc;

import io.coordkit.internal.logging.Causes;
import io.coordkit.txn.grpc.v1.OutcomeAnswer;
import io.coordkit.txn.grpc.v1.OutcomeQuestion;
import io.coordkit.txn.grpc.v1.OutcomesGrpc;
import io.coordkit.txn.internal.NamedLogs;
import io.coordkit.txn.internal.ServerFailures;
import io.coordkit.txn.internal.TxnNames;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.TxnOrigin;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Instant;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The gRPC service that passes each outcome query to the log that the outcome query names. Thread-safe. */
final class OutcomeService extends OutcomesGrpc.OutcomesImplBase {
    private static final Logger log = LoggerFactory.getLogger(OutcomeService.class);

    private final Map<String, InquiryEndpoint> homes;
    private final ServerFailures failures = new ServerFailures(log, "The participant asks again");

    OutcomeService(Map<String, InquiryEndpoint> homes) {
        this.homes = Map.copyOf(homes);
    }

    @Override
    public void ask(OutcomeQuestion question, StreamObserver<OutcomeAnswer> answer) {
        Inquiry inquiry;
        try {
            inquiry = inquiry(question);
        } catch (IllegalArgumentException e) {
            answer.onError(
                    Status.INVALID_ARGUMENT.withDescription(e.getMessage()).asException());
            return;
        }
        InquiryEndpoint home = NamedLogs.find(homes, inquiry.origin()).orElse(null);
        if (home == null) {
            answer.onError(Status.NOT_FOUND
                    .withDescription("transaction log '" + question.getHome() + "' is not served here, only "
                            + homes.keySet().stream().sorted().toList())
                    .asException());
            return;
        }
        if (answer instanceof ServerCallStreamObserver<OutcomeAnswer> cancellable) {
            // Without a handler, an answer to a caller that has cancelled would throw.
            cancellable.setOnCancelHandler(() -> {});
        }
        home.ask(inquiry).whenComplete((reply, failure) -> {
            if (failure != null) {
                Throwable cause = Causes.unwrap(failure);
                failures.report("Inquiry gid=" + inquiry.gid() + " branch=" + inquiry.branch(), cause);
                answer.onError(Status.UNKNOWN
                        .withDescription(ServerFailures.forOutcomeQuery(cause))
                        .asException());
            } else {
                answer.onNext(message(reply));
                answer.onCompleted();
            }
        });
    }

    private static Inquiry inquiry(OutcomeQuestion question) {
        return new Inquiry(
                        question.getGid(),
                        TxnNames.branch(question.getBranch()),
                        new TxnOrigin(
                                question.getHome(),
                                question.getCoordinator(),
                                question.getEpoch(),
                                Instant.ofEpochMilli(question.getDeadlineMillis())))
                .about(
                        OptionalHeaders.received(OptionalHeaders.PARTICIPANT),
                        OptionalHeaders.received(OptionalHeaders.PAYLOAD_HASH));
    }

    private static OutcomeAnswer message(InquiryReply reply) {
        OutcomeAnswer.Builder answer = OutcomeAnswer.newBuilder();
        if (reply instanceof InquiryReply.Confirm confirm) {
            answer.setConfirm(OutcomeAnswer.Confirm.newBuilder().setEpoch(confirm.epoch()));
        } else if (reply instanceof InquiryReply.Cancel cancel) {
            answer.setCancel(
                    OutcomeAnswer.Cancel.newBuilder().setEpoch(cancel.epoch()).setReason(cancel.reason()));
        } else {
            answer.setUndecided(OutcomeAnswer.Undecided.getDefaultInstance());
        }
        return answer.build();
    }
}
