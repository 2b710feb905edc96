package io.coordkit.txn.grpc;

import io.coordkit.internal.logging.Causes;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.Remedy;
import io.coordkit.txn.internal.ClosingException;
import io.coordkit.txn.internal.ServerFailures;
import io.coordkit.txn.spi.BranchReply;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the replies of participants and destinations to the clients of a gRPC service. */
final class ServerReplies {
    private static final Logger log = LoggerFactory.getLogger(ParticipantService.class);

    private final String noun;
    private final ServerFailures failures;

    /**
     * @param noun what gets the calls, for messages
     * @param repetition the sentence that says who retries a call
     */
    ServerReplies(String noun, String repetition) {
        this.noun = noun;
        this.failures = new ServerFailures(log, repetition);
    }

    /**
     * Sends the reply when it is there. Logs a failure, and does not send its message.
     *
     * @param call names the call in the log
     * @param ack returns the message that is sent, unless the vote is a refusal
     */
    <R, A> void send(
            Object call,
            CompletionStage<R> stage,
            StreamObserver<A> answer,
            Function<R, BranchReply> vote,
            Function<R, A> ack) {
        if (answer instanceof ServerCallStreamObserver<A> cancellable) {
            // A cancelled call does not stop the local transaction. Without a handler, its answer would throw.
            cancellable.setOnCancelHandler(() -> {});
        }
        stage.thenApply(reply -> requireReply(reply, call)).whenComplete((reply, failure) -> {
            if (failure != null) {
                Throwable cause = Causes.unwrap(failure);
                failures.report(call, cause);
                if (cause instanceof ClosingException) {
                    answer.onError(RefusalStatuses.closing());
                    return;
                }
                answer.onError(
                        ServerFailures.isBusy(cause)
                                ? RefusalStatuses.busy()
                                : Status.UNKNOWN
                                        .withDescription(ServerFailures.forCaller(noun, cause))
                                        .asException());
            } else if (vote.apply(reply) instanceof BranchReply.Refused refused) {
                answer.onError(RefusalStatuses.toStatus(refused));
            } else {
                answer.onNext(ack.apply(reply));
                answer.onCompleted();
            }
        });
    }

    /** Applications can write their own endpoints, and these may return null by mistake. That is no vote. */
    private static <R> R requireReply(@Nullable R reply, Object call) {
        if (reply == null) {
            throw new IllegalStateException(call + ": the endpoint returned null instead of a reply");
        }
        return reply;
    }

    static StatusException unknown(String participant, Map<String, ?> served) {
        return RefusalStatuses.toStatus(new BranchReply.Refused(
                BranchReply.Code.UNKNOWN_PARTICIPANT,
                "no participant '" + LogText.excerpt(participant) + "' is served here, only "
                        + served.keySet().stream().sorted().toList() + ". " + Remedy.SERVE_PARTICIPANT));
    }

    static StatusException malformed(IllegalArgumentException reason) {
        return Status.INVALID_ARGUMENT
                .withDescription(LogText.brief(String.valueOf(reason.getMessage())))
                .asException();
    }
}
