package io.coordkit.ctl;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.console.internal.section.ActionResult;
import io.coordkit.internal.logging.Causes;
import io.coordkit.lock.LockTimeoutException;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.redis.internal.RedisFailure;
import io.coordkit.txn.LogUnavailableException;

/** The exit codes. Scripts depend on them, so they never change. */
final class ExitCode {
    static final int DONE = 0;
    static final int FAILED = 1;
    static final int CALLED_WRONGLY = 2;
    static final int NOT_FOUND = 3;
    static final int BUSY = 4;
    static final int UNREACHABLE = 5;

    private ExitCode() {}

    static int of(ActionResult result) {
        return switch (result.kind()) {
            case DONE -> DONE;
            case NOT_FOUND -> NOT_FOUND;
            case CHANGED -> BUSY;
            case REFUSED -> FAILED;
        };
    }

    static int of(Throwable failure) {
        if (failure instanceof ConfigurationException
                || failure instanceof IllegalArgumentException
                || isRefusedByRedis(failure)) {
            return CALLED_WRONGLY;
        }
        if (failure instanceof BackendUnreachableException
                || failure instanceof LockUnreachableException
                || failure instanceof LogUnavailableException) {
            return UNREACHABLE;
        }
        return failure instanceof LockTimeoutException ? BUSY : FAILED;
    }

    /** The library reports a wrong password for Redis as an unreachable store. */
    private static boolean isRefusedByRedis(Throwable failure) {
        return Causes.chain(failure).anyMatch(cause -> RedisFailure.isRefusedLogin(String.valueOf(cause.getMessage())));
    }
}
