package io.coordkit.internal.concurrent;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * Closes the client of a server without waiting for the server forever. When they are closed, many client libraries
 * wait for a last answer from the server, and some wait for a whole session timeout.
 */
public final class BoundedClose {
    private BoundedClose() {}

    /** As {@link #run(Threads, String, Duration, Runnable)}, for a client that reads no thread-local values. */
    public static boolean run(String what, Duration limit, Runnable close) {
        return run(Threads.ofOpener(), what, limit, close);
    }

    /**
     * Closes a client, and waits up to {@code limit} until it is closed. If that takes longer, this method returns, and
     * the close continues on a daemon thread. An interrupt does not end the wait; the thread's interrupt flag is set
     * again afterwards.
     *
     * @param what a name for the daemon thread
     * @param close closes the client
     * @return whether the client was closed within the limit
     */
    public static boolean run(Threads threads, String what, Duration limit, Runnable close) {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        threads.start("coordkit-close-" + what, () -> {
            try {
                close.run();
                closed.complete(null);
            } catch (RuntimeException | Error e) {
                closed.completeExceptionally(e);
            }
        });
        try {
            Uninterruptibly.get(closed, limit);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new CompletionException(e.getCause());
        }
    }
}
