package io.coordkit.samples.gateway;

import io.coordkit.samples.calls.CallFailure;
import io.coordkit.samples.proto.ApiError;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.Header;
import io.javalin.http.HttpResponseException;
import io.javalin.http.HttpStatus;
import java.util.Objects;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers failed requests with a status code and an {@link ApiError}. */
final class Errors {
    private static final Logger log = LoggerFactory.getLogger(Errors.class);
    private static final int TOO_MANY = 429;
    /** The wait if the service gives none. */
    private static final String RETRY_SECONDS = "1";

    /** The codes with which gRPC reports a broken connection. Such a failure has no trailers. */
    private static final Set<Status.Code> OF_CONNECTIONS =
            Set.of(Status.Code.UNAVAILABLE, Status.Code.CANCELLED, Status.Code.UNKNOWN);

    private Errors() {}

    static void handle(RoutesConfig routes) {
        routes.exception(StatusRuntimeException.class, Errors::refuse);
        routes.exception(StatusException.class, Errors::refuse);
        routes.exception(HttpResponseException.class, (e, http) -> {
            HttpStatus status = HttpStatus.forStatus(e.getStatus());
            write(
                    http,
                    status.getCode(),
                    status.name(),
                    switch (status) {
                        case NOT_FOUND -> "There is nothing at this path; see /openapi.yaml";
                        case METHOD_NOT_ALLOWED -> "This path has other methods; see /openapi.yaml";
                        default -> String.valueOf(e.getMessage());
                    });
        });
        routes.exception(Exception.class, (e, http) -> {
            log.error("Request {} failed because of a defect in this program", RequestId.of(http), e);
            write(http, 500, "INTERNAL", "Internal error; see the log of the gateway");
        });
    }

    /** The exception by which the gateway itself rejects a request. */
    static HttpResponseException refused(HttpStatus status, String message) {
        return new HttpResponseException(status.getCode(), message);
    }

    /** Answers with the HTTP code for the status of a failed call. */
    private static void refuse(Exception failure, Context http) {
        Status status = Status.fromThrowable(failure);
        String seconds = trailers(failure).get(CallFailure.RETRY_AFTER);
        int code = CallFailure.of(status).httpStatus();
        if (code == TOO_MANY && seconds != null) {
            http.header(Header.RETRY_AFTER, seconds);
        }
        write(http, code, status.getCode().name(), description(failure));
    }

    private static Metadata trailers(Throwable failure) {
        return Objects.requireNonNullElseGet(Status.trailersFromThrowable(failure), Metadata::new);
    }

    private static void write(Context http, int code, String name, String message) {
        if (code == TOO_MANY && !http.res().containsHeader(Header.RETRY_AFTER)) {
            http.header(Header.RETRY_AFTER, RETRY_SECONDS);
        }
        Json.write(
                http.status(code),
                ApiError.newBuilder().setCode(name).setMessage(message).setRequestId(RequestId.of(http)));
    }

    /** The error as JSON, for a stream that has begun already. */
    static String text(Throwable failure, String requestId) {
        return Json.text(ApiError.newBuilder()
                .setCode(Status.fromThrowable(failure).getCode().name())
                .setMessage(description(failure))
                .setRequestId(requestId));
    }

    /** Returns the words of the service. The words of gRPC itself have addresses and internals, and are replaced. */
    private static String description(Throwable failure) {
        Status status = Status.fromThrowable(failure);
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return "The service did not answer in time; try again";
        }
        if (status.getCode() == Status.Code.UNAUTHENTICATED) {
            return "The service refuses the token of the gateway. Start the gateway with the right COORDKIT_TOKEN or"
                    + " --token-file";
        }
        if (status.getCause() != null
                || (OF_CONNECTIONS.contains(status.getCode())
                        && trailers(failure).keys().isEmpty())) {
            log.debug("A call ended without an answer of the service", failure);
            return "The service does not answer; try again";
        }
        return Objects.requireNonNullElse(status.getDescription(), "The service gave no reason");
    }
}
