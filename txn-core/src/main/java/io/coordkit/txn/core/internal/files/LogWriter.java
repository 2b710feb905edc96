package io.coordkit.txn.core.internal.files;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.concurrent.Uninterruptibly;
import io.coordkit.internal.logging.LogText;
import io.coordkit.txn.TxnException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The only thread that uses the files and the state of a transaction log. All requests to the log go through it, in
 * order. All requests that are waiting when the thread is ready form a group. They are answered together, after one
 * write and at most one forced write to disk (group commit). So no answer contains anything that is not on disk, not
 * even the answer to a reader.
 *
 * <p>An interrupt does not end a caller's wait, but the caller's thread stays interrupted. The log's own thread is
 * never interrupted. Thread-safe. Source: D. DeWitt et al., "Implementation Techniques for Main Memory Database
 * Systems", SIGMOD 1984.
 */
public final class LogWriter implements AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(LogWriter.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    /** Opens the log's files. */
    @FunctionalInterface
    public interface Opening {
        LogFiles open() throws IOException;
    }

    private final BlockingQueue<LogRequest<?>> queue = new LinkedBlockingQueue<>();
    private final CompletableFuture<LogFiles> opened = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final LogRequest<?> last = new LogRequest<>("closing", () -> this);
    private volatile boolean closed;

    private LogWriter() {}

    /**
     * Starts the thread, which opens the files.
     *
     * @throws IOException if the files cannot be opened. Unchecked exceptions are thrown as they are
     */
    public static LogWriter start(Opening opening) throws IOException {
        LogWriter writer = new LogWriter();
        Threads.ofOpener().start("coordkit-txn-log", () -> writer.run(opening));
        try {
            writer.opened.join();
            return writer;
        } catch (CompletionException e) {
            if (e.getCause() instanceof IOException cause) {
                throw cause;
            }
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw e;
        }
    }

    public LogFiles files() {
        return opened.join();
    }

    /**
     * Carries out a request on the log's thread. The answer comes when everything that the request has read or written
     * is on disk. It is a {@link TxnException} if the log is closed, or if the write failed. The request may then have
     * taken effect or not.
     *
     * @param what names the request in messages
     */
    public <T> CompletableFuture<T> send(String what, Supplier<T> question) {
        LogRequest<T> request = new LogRequest<>(what, question);
        if (closed) {
            request.fail("the log is closed", null);
        } else {
            queue.add(request);
            if (ended.isDone() && queue.remove(request)) {
                request.fail("the log is closed", null);
            }
        }
        return request.answer();
    }

    /** Waits for an answer. An interrupt does not end the wait; the thread stays interrupted. */
    public static <T> T await(CompletableFuture<T> answer) {
        try {
            return answer.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw e;
        }
    }

    private void run(Opening opening) {
        try (LogFiles files = opening.open()) {
            opened.complete(files);
            answerUntilClosed(files);
        } catch (IOException | RuntimeException e) {
            if (!opened.completeExceptionally(e)) {
                logger.warn(
                        "The transaction log could not close its files. Everything that it acknowledged is on disk", e);
            }
        } finally {
            ended.complete(null);
            opened.completeExceptionally(
                    new IllegalStateException("The transaction log's thread ended before the log was open"));
            failAll(queue);
        }
    }

    private void answerUntilClosed(LogFiles files) {
        List<LogRequest<?>> together = new ArrayList<>();
        GroupCommit group = new GroupCommit(queue, last);
        try {
            while (!together.contains(last)) {
                together.clear();
                try {
                    group.gather(files.state(), together);
                    write(files, together);
                } catch (IOException | RuntimeException | Error e) { // the next requests may need less memory
                    fail(files, together, e);
                }
            }
        } finally {
            failAll(together);
        }
    }

    private static void write(LogFiles files, List<LogRequest<?>> together) throws IOException {
        LogState state = files.state();
        if (state.isChanged()) {
            long millis = Math.max(files.clock().millis(), files.leases().lastStart());
            files.segments().append(state.changes(), state.mustForce(), millis, state::find);
        }
        state.keepChanges();
        together.forEach(LogRequest::complete);
    }

    private static void fail(LogFiles files, List<LogRequest<?>> together, Throwable cause) {
        files.state().takeBackChanges();
        files.segments().giveUp(); // its last write may be incomplete
        together.forEach(request -> request.fail(String.valueOf(cause.getMessage()), cause));
        logger.warn(
                "The transaction log in {} could not write, so {} requests fail. It tries again at the next request:"
                        + " {}",
                files.disk().location(),
                together.size(),
                cause.toString());
    }

    /** Fails the requests that have no answer. */
    private static void failAll(Iterable<LogRequest<?>> requests) {
        requests.forEach(request -> request.fail("the log is closed", null));
    }

    /** Answers all earlier requests and ends the thread. Waits for that, for at most 10 s. Idempotent. */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            queue.add(last);
        }
        try {
            var _ = Uninterruptibly.get(ended, CLOSE_TIMEOUT);
        } catch (ExecutionException | TimeoutException e) {
            logger.warn(
                    "The transaction log has not closed within {}. Its thread ends when the disk answers",
                    LogText.duration(CLOSE_TIMEOUT));
        }
    }
}
