package io.coordkit.console.internal.web;

import io.coordkit.CoordException;
import io.coordkit.console.internal.section.Section;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.SecretMasking;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls one section on a few threads of its own. So a store that hangs does not delay the other sections, and does not
 * use up the server's threads. The threads exist only while there is work. Thread-safe.
 */
final class SectionCalls {
    private static final int THREADS = 4;
    private static final int QUEUE = 8;
    private static final Logger log = LoggerFactory.getLogger(SectionCalls.class);

    private final Section section;
    private final ExecutorService pool;
    private final Duration limit;

    SectionCalls(Section section, Threads threads, Duration limit) {
        this.section = section;
        this.pool = threads.pool("coordkit-console-" + section.name(), THREADS, QUEUE);
        this.limit = limit;
    }

    Section section() {
        return section;
    }

    /**
     * Returns the result of the work.
     *
     * @throws RefusedRequestException if the work fails or takes too long. It may then still be running
     */
    <T> T call(Callable<T> work) {
        Future<T> result;
        try {
            result = pool.submit(work);
        } catch (RejectedExecutionException e) {
            throw new RefusedRequestException(503, "The store has not answered earlier requests yet. Try again later");
        }
        try {
            return result.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new RefusedRequestException(503, "The store did not answer within " + limit.toSeconds() + " s");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RefusedRequestException(503, "The server has ended the request");
        } catch (ExecutionException e) {
            throw refusal(Objects.requireNonNullElse(e.getCause(), e));
        } finally {
            result.cancel(false); // an interrupt would close the files of an embedded store
        }
    }

    private RefusedRequestException refusal(Throwable failure) {
        String message = LogText.brief(SecretMasking.hide(failure));
        if (failure instanceof IllegalArgumentException) {
            return new RefusedRequestException(400, message);
        }
        if (failure instanceof CoordException) {
            return new RefusedRequestException(503, String.valueOf(failure.getMessage()));
        }
        log.warn("Console: a request for the section '{}' failed", section.name(), SecretMasking.hide(failure));
        return new RefusedRequestException(500, message + ". The log has the details");
    }
}
