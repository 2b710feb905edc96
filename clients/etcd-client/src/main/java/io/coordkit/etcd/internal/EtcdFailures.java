package io.coordkit.etcd.internal;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.internal.classpath.VersionConflict;
import io.coordkit.internal.logging.Causes;
import io.coordkit.internal.logging.LogText;
import io.etcd.jetcd.common.exception.ErrorCode;
import io.etcd.jetcd.common.exception.EtcdException;
import io.etcd.jetcd.support.Errors;
import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Interprets the failures of calls to etcd. */
public final class EtcdFailures {
    private EtcdFailures() {}

    /**
     * Returns the exception for a failed call: {@link LeaseGone}, a {@link ConfigurationException} if the versions of
     * the libraries do not fit together, and otherwise a {@link BackendUnreachableException}.
     *
     * @param what the name of the call in messages
     * @param limit how long the caller has waited for an answer
     */
    public static RuntimeException explain(String what, Throwable failure, Duration limit) {
        Optional<ConfigurationException> conflict = VersionConflict.in(failure);
        if (conflict.isPresent()) {
            return conflict.get();
        }
        if (isLeaseGone(failure)) {
            return new LeaseGone(root(failure));
        }
        String reason = describe(failure, limit);
        return new BackendUnreachableException(
                isRefusal(failure)
                        ? "etcd refused a " + what + ": " + reason + remedy(reason)
                        : "etcd did not answer a " + what + ": " + reason,
                root(failure));
    }

    /** Returns further sentences for a refusal that the account has caused, and otherwise an empty text. */
    private static String remedy(String reason) {
        if (reason.contains("permission denied")) {
            return ". The account lacks rights on Coordkit's keys. Grant its role readwrite on the keys under ck/,"
                    + " or under PREFIX/ck/ if key-prefix is set";
        }
        if (reason.contains("authentication is not enabled")) {
            return ". Remove the user and the password, or enable authentication in etcd";
        }
        return reason.contains("authentication") || reason.contains("user name is empty")
                ? ". Correct the user and the password"
                : "";
    }

    /** Returns whether a retry may succeed: at another member of the cluster, or with the token of a new login. */
    public static boolean mayBeBetterElsewhere(Throwable failure) {
        return switch (code(root(failure))) {
            case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED -> true;
            default -> root(failure) instanceof TimeoutException || isTokenRejected(Status.fromThrowable(failure));
        };
    }

    static boolean isTokenRejected(Status status) {
        return Errors.isInvalidTokenError(status) || Errors.isAuthStoreExpired(status);
    }

    /** Returns whether the connection has ended the call, because it had no answer for several seconds. */
    public static boolean isPastDeadline(Throwable failure) {
        return code(root(failure)) == Status.Code.DEADLINE_EXCEEDED;
    }

    /** Returns whether etcd has rejected a plain read, which means a wrong account or missing rights. */
    public static boolean isAccountRefused(Throwable failure) {
        return switch (code(root(failure))) {
            case INVALID_ARGUMENT, FAILED_PRECONDITION, PERMISSION_DENIED, UNAUTHENTICATED -> true;
            default -> false;
        };
    }

    /** Returns whether etcd has rejected the call, so that retrying it would not help. */
    public static boolean isRefusal(Throwable failure) {
        return switch (code(root(failure))) {
            case UNAUTHENTICATED, PERMISSION_DENIED, INVALID_ARGUMENT, FAILED_PRECONDITION, RESOURCE_EXHAUSTED -> true;
            default -> false;
        };
    }

    /**
     * Returns whether etcd has rejected a transaction because of {@code --max-txn-ops} or {@code --max-request-bytes}.
     */
    public static boolean isTooLarge(Throwable failure) {
        String text = String.valueOf(root(failure).getMessage());
        return isRefusal(failure)
                && (text.contains("too many operations")
                        || text.contains("request is too large")
                        || text.contains("larger than max"));
    }

    /** Returns whether the failure means that the lease of the call no longer exists in etcd. */
    public static boolean isLeaseGone(Throwable failure) {
        Throwable root = root(failure);
        return root instanceof LeaseGone || code(root) == Status.Code.NOT_FOUND;
    }

    private static Status.Code code(Throwable failure) {
        if (failure instanceof EtcdException etcd) {
            return etcd.getErrorCode() == ErrorCode.NOT_FOUND ? Status.Code.NOT_FOUND : Status.Code.UNKNOWN;
        }
        Status status = Status.fromThrowable(failure);
        Throwable cause = status.getCause();
        // Every failed login is reported like this, even if the cause is the network.
        return status.getCode() == Status.Code.UNAUTHENTICATED && cause != null ? code(cause) : status.getCode();
    }

    /**
     * Returns the reason for a failure in one line, without advice.
     *
     * @param limit how long the caller has waited for an answer
     */
    public static String describe(Throwable failure, Duration limit) {
        Throwable root = root(failure);
        if (root instanceof TimeoutException) {
            return "no answer within " + LogText.duration(limit);
        }
        StringBuilder text = new StringBuilder(LogText.brief(root));
        for (Throwable cause : Causes.chain(root.getCause()).toList()) {
            String line = LogText.brief(cause);
            if (text.indexOf(line) < 0) {
                text.append(": ").append(line);
            }
        }
        return text.toString();
    }

    private static Throwable root(Throwable failure) {
        Throwable cause = failure;
        while (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    /** Thrown if a lease no longer exists in etcd. The keys that belonged to the lease do not exist either. */
    public static final class LeaseGone extends RuntimeException {
        /** Why a lock with this lease is lost. */
        public static final String MESSAGE = "its lease is gone from etcd: expired, revoked, or lost with etcd's data";

        private static final long serialVersionUID = 1L;

        /** Creates the exception. The cause is null if no call has reported the loss. */
        public LeaseGone(@Nullable Throwable cause) {
            super(MESSAGE, cause);
        }
    }
}
