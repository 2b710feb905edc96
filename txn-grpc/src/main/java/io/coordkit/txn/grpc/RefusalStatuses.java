package io.coordkit.txn.grpc;

import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.internal.ClosingException;
import io.coordkit.txn.internal.TxnNames;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.Decision;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import java.util.Arrays;
import java.util.Optional;

/**
 * Converts refusals of participants to gRPC statuses and back. A refusal has the status FAILED_PRECONDITION, and its
 * code is in the metadata. Proxies, load balancers and gRPC itself can answer with any status. So only the metadata
 * show that the participant has answered.
 */
final class RefusalStatuses {
    private static final Metadata.Key<String> CODE = key("coordkit-refusal");
    private static final Metadata.Key<String> BUSINESS_CODE = key("coordkit-business-code");
    private static final Metadata.Key<String> BUSY = key("coordkit-busy");
    private static final Metadata.Key<String> CLOSING = key("coordkit-closing");

    private RefusalStatuses() {}

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    static StatusException toStatus(BranchReply.Refused refused) {
        Metadata trailers = new Metadata();
        trailers.put(CODE, refused.code().name());
        if (!refused.businessCode().isEmpty()) {
            trailers.put(BUSINESS_CODE, refused.businessCode());
        }
        return Status.FAILED_PRECONDITION
                .withDescription(Decision.abort(refused.reason()).reason()) // cut: gRPC drops trailers beyond 8 KiB
                .asException(trailers);
    }

    /**
     * Returns the participant's refusal from a failed gRPC call. Empty if the failure is not a refusal, or if this
     * version does not know its code.
     */
    static Optional<BranchReply> fromFailure(Throwable failure) {
        String mark = trailer(failure, CODE);
        String description = Status.fromThrowable(failure).getDescription();
        String businessCode = trailer(failure, BUSINESS_CODE);
        return Arrays.stream(Code.values())
                .filter(code -> code.name().equals(mark))
                .<BranchReply>map(code -> new BranchReply.Refused(code, description == null ? "" : description)
                        .withBusinessCode(TxnNames.isBusinessCode(businessCode) ? businessCode : ""))
                .findFirst();
    }

    /**
     * Returns a refusal if the server does not know the method {@code TryForResult}. A proxy can send this status too.
     * That is safe, because the coordinator also cancels a refused try.
     */
    static Optional<BranchReply> withoutResults(Throwable failure) {
        return Status.fromThrowable(failure).getCode() == Status.Code.UNIMPLEMENTED
                ? Optional.of(new BranchReply.Refused(
                        Code.UNSUPPORTED,
                        "its gRPC server returns no results. Upgrade the participant. If it is up to date, check its"
                                + " address, and let proxies pass coordkit.txn.v1.Participant/TryForResult"))
                : Optional.empty();
    }

    /** Returns the status for a participant that has no capacity for a call. */
    static StatusException busy() {
        Metadata trailers = new Metadata();
        trailers.put(BUSY, "1");
        return Status.RESOURCE_EXHAUSTED
                .withDescription("The participant is busy; its service has logged the cause")
                .asException(trailers);
    }

    /** Returns the status of an instance that is shutting down. A service cannot send a GOAWAY itself. */
    static StatusException closing() {
        Metadata trailers = new Metadata();
        trailers.put(CLOSING, "1");
        return Status.UNAVAILABLE.withDescription(ClosingException.ANSWER).asException(trailers);
    }

    static boolean isClosing(Throwable failure) {
        return !trailer(failure, CLOSING).isEmpty();
    }

    /** Recognizes {@link #closing} without its metadata. */
    static boolean isClosing(Status status) {
        return status.getCode() == Status.Code.UNAVAILABLE && ClosingException.ANSWER.equals(status.getDescription());
    }

    /**
     * Returns the exception for the coordinator after a call without an answer: a {@link ParticipantBusyException} if
     * the participant was busy, otherwise the failure itself.
     */
    static Throwable unanswered(Throwable failure) {
        return trailer(failure, BUSY).isEmpty()
                ? failure
                : new ParticipantBusyException("The participant is busy: " + failure.getMessage(), failure);
    }

    private static String trailer(Throwable failure, Metadata.Key<String> key) {
        Metadata trailers = Status.trailersFromThrowable(failure);
        String value = trailers == null ? null : trailers.get(key);
        return value == null ? "" : value;
    }
}
