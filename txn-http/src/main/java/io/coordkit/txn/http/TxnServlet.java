package io.coordkit.txn.http;

import io.coordkit.txn.internal.FailureText;
import jakarta.servlet.AsyncContext;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link TxnHandler} in a container for Jakarta Servlet 6 or later. Register it under any mapping. If the
 * servlet and all its filters support asynchronous requests, no thread of the container waits for a participant.
 *
 * <p>Filters must let its requests pass with their body and their header {@code Authorization}. Thread-safe.
 */
public final class TxnServlet extends HttpServlet {
    private static final long serialVersionUID = 1L;
    private static final Logger logger = LoggerFactory.getLogger(TxnServlet.class);

    private final transient TxnHandler handler;

    /** Creates the servlet. */
    public TxnServlet(TxnHandler handler) {
        this.handler = handler;
    }

    @Override
    protected void service(HttpServletRequest request, HttpServletResponse response) throws IOException {
        CompletableFuture<HttpAnswer> answer = handler.handle(
                        request.getMethod(), request::getHeader, request.getInputStream(), request.getRemoteAddr())
                .toCompletableFuture();
        if (answer.isDone() || !request.isAsyncSupported()) {
            send(await(answer), response);
            return;
        }
        AsyncContext later = request.startAsync(request, response);
        later.setTimeout(HttpProtocol.MAX_CALL.toMillis());
        // If the container has ended the request, start throws, and the client gets no answer.
        var _ = answer.thenAccept(done -> later.start(() -> finish(done, later)));
    }

    private static HttpAnswer await(CompletableFuture<HttpAnswer> answer) {
        try {
            return answer.get(HttpProtocol.MAX_CALL.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return HttpAnswer.error(500, "The server was interrupted while it waited for the answer");
        } catch (ExecutionException | TimeoutException e) {
            logger.warn("An endpoint has not answered a request. Its sender repeats it. Cause: {}", FailureText.of(e));
            return HttpAnswer.error(500, "The endpoint has not answered");
        }
    }

    private static void finish(HttpAnswer answer, AsyncContext later) {
        try {
            try {
                send(answer, (HttpServletResponse) later.getResponse());
            } finally {
                later.complete();
            }
        } catch (IOException | IllegalStateException e) {
            logger.debug("An answer could not be sent. The client repeats its request", e);
        }
    }

    private static void send(HttpAnswer answer, HttpServletResponse response) throws IOException {
        byte[] body = answer.body();
        response.setStatus(answer.status());
        answer.headers().forEach(response::setHeader);
        response.setContentLength(body.length);
        response.getOutputStream().write(body);
        response.flushBuffer();
    }
}
