package io.coordkit.samples.calls;

import io.grpc.Metadata;
import io.grpc.Status;
import java.util.stream.Stream;

/** Why calls fail, with the status that callers get over gRPC and over HTTP. */
public enum CallFailure {
    /** The request has a mistake, which the description names. Nothing has changed. */
    INVALID_REQUEST(Status.Code.INVALID_ARGUMENT, 400, false),
    /** The call has no token, or a wrong one. Nothing has changed. */
    NO_ACCESS(Status.Code.UNAUTHENTICATED, 401, false),
    /** The named order does not exist. */
    NOT_FOUND(Status.Code.NOT_FOUND, 404, false),
    /** Another order or delivery has the same number. Nothing has changed. */
    CONFLICT(Status.Code.ALREADY_EXISTS, 409, false),
    /** The caller reads the messages of a stream too slowly. */
    TOO_SLOW(Status.Code.RESOURCE_EXHAUSTED, 429, true),
    /** The caller has cancelled the call. */
    CANCELLED(Status.Code.CANCELLED, 499, false),
    /** The service has a defect. Its log has the details. */
    DEFECT(Status.Code.INTERNAL, 500, false),
    /** The service does not have this call, probably because its version is older. */
    UNKNOWN_CALL(Status.Code.UNIMPLEMENTED, 501, false),
    /** A service, a database or the lock store does not answer. The request may have been carried out. */
    NO_ANSWER(Status.Code.UNAVAILABLE, 503, true),
    /** The deadline of the call has passed. The request may have been carried out. */
    TOO_LATE(Status.Code.DEADLINE_EXCEEDED, 504, true);

    /** The metadata of a refusal with the seconds after which to try again, like the HTTP header. */
    public static final Metadata.Key<String> RETRY_AFTER =
            Metadata.Key.of("retry-after", Metadata.ASCII_STRING_MARSHALLER);

    private final Status.Code code;
    private final int httpStatus;
    private final boolean repeatable;

    CallFailure(Status.Code code, int httpStatus, boolean repeatable) {
        this.code = code;
        this.httpStatus = httpStatus;
        this.repeatable = repeatable;
    }

    /** The cause of a gRPC status. Codes that the services do not use themselves count as {@link #DEFECT}. */
    public static CallFailure of(Status status) {
        return Stream.of(values())
                .filter(failure -> failure.code == status.getCode())
                .findFirst()
                .orElse(DEFECT);
    }

    /** The gRPC status, with a description for the caller. */
    public Status status(String description) {
        return code.toStatus().withDescription(description);
    }

    /** The code of the gRPC status. */
    public Status.Code code() {
        return code;
    }

    /** The HTTP status code. */
    public int httpStatus() {
        return httpStatus;
    }

    /** Whether the same request can succeed later. Retry it with the same order number or delivery number. */
    public boolean isRepeatable() {
        return repeatable;
    }
}
