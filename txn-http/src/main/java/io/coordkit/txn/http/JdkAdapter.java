package io.coordkit.txn.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.coordkit.internal.concurrent.Uninterruptibly;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the JDK's server to a {@link TxnHandler}. No thread waits for a participant. Thread-safe. */
final class JdkAdapter implements HttpHandler {
    private static final Logger log = LoggerFactory.getLogger(TxnServer.class);

    private final TxnHandler handler;
    private final Executor senders;
    private final Set<CompletableFuture<?>> unsent = ConcurrentHashMap.newKeySet();
    private volatile boolean isDraining;

    /** @param senders send the answers, which blocks if a client does not read */
    JdkAdapter(TxnHandler handler, Executor senders) {
        this.handler = handler;
        this.senders = senders;
    }

    @Override
    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    public void handle(HttpExchange exchange) throws IOException {
        CompletableFuture<HttpAnswer> answer = handler.handle(
                        exchange.getRequestMethod(),
                        exchange.getRequestHeaders()::getFirst,
                        exchange.getRequestBody(),
                        String.valueOf(exchange.getRemoteAddress()))
                .toCompletableFuture();
        CompletableFuture<?> sent =
                answer.thenAcceptAsync(done -> send(isDraining ? done.lastOfConnection() : done, exchange), senders);
        unsent.add(sent);
        var _ = sent.whenComplete((done, failure) -> unsent.remove(sent));
    }

    /** From now on, each answer ends its connection. */
    void drain() {
        isDraining = true;
    }

    /** Waits until the requests that have arrived are answered. */
    void awaitAnswers(Duration limit) {
        try {
            Uninterruptibly.get(CompletableFuture.allOf(unsent.toArray(CompletableFuture<?>[]::new)), limit);
        } catch (ExecutionException | TimeoutException e) {
            log.debug("The server stops before it has sent all answers. Their clients retry", e);
        }
    }

    private static void send(HttpAnswer answer, HttpExchange exchange) {
        try (exchange) {
            byte[] body = exchange.getRequestMethod().equals("HEAD") ? new byte[0] : answer.body();
            answer.headers().forEach(exchange.getResponseHeaders()::set);
            exchange.sendResponseHeaders(answer.status(), body.length == 0 ? -1 : body.length);
            if (body.length > 0) {
                exchange.getResponseBody().write(body);
                exchange.getResponseBody().flush(); // closing first waits for the rest of the request
            }
        } catch (IOException e) {
            log.debug("An answer could not be sent. The client repeats its request", e);
        }
    }
}
