package io.coordkit.samples.service;

import io.coordkit.CoordException;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC call to a service fails. The caller sees the message, so it must contain no internal details of any service.
 */
public class AnswerException extends CoordException {
    private static final long serialVersionUID = 1L;

    private final Status.Code code;

    /**
     * The service rejects the call, and nothing has changed. The {@link #kind} is {@link Kind#REFUSED}.
     *
     * @param code the gRPC status code for the caller
     * @param message what is wrong and what to do
     */
    public AnswerException(Status.Code code, String message) {
        this(Kind.REFUSED, code, message, null);
    }

    /** A failure of the given kind. */
    protected AnswerException(Kind kind, Status.Code code, String message, @Nullable Throwable cause) {
        super(kind, message, cause);
        this.code = code;
    }

    /** The gRPC status for the caller. */
    Status status(String call) {
        return code.toStatus().withDescription(call + ": " + getMessage());
    }
}
