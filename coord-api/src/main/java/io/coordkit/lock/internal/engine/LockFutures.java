package io.coordkit.lock.internal.engine;

import io.coordkit.lock.LockException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/** Makes blocking calls of asynchronous ones. */
public final class LockFutures {
    private LockFutures() {}

    /** Waits for the result, and throws a failure as the call itself would. */
    public static <T> T await(Future<T> call) throws InterruptedException {
        try {
            return call.get();
        } catch (ExecutionException e) {
            Throwable failure = e.getCause();
            if (failure instanceof LockException) {
                failure.fillInStackTrace(); // so that the log shows which call has failed
            }
            switch (failure) {
                case RuntimeException unchecked -> throw unchecked;
                case Error error -> throw error;
                case InterruptedException interrupt -> throw interrupt;
                case null, default -> throw new CompletionException(failure);
            }
        }
    }
}
