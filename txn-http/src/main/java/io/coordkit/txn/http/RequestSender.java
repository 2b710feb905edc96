package io.coordkit.txn.http;

import io.coordkit.internal.SharedSecrets;
import io.coordkit.internal.admission.CallLimit;
import io.coordkit.internal.concurrent.DelayedTasks;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.Throttle;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.TxnException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to one URL, and limits the time until the last byte of each answer. Thread-safe.
 *
 * <p>A server may close an idle connection while a request is on its way, or it may be shutting down while other
 * instances are ready. All requests of the protocol are idempotent. So a request is sent once more at once if its
 * connection breaks or is refused, or if it finds the instance {@linkplain ReceivedAnswer#isUnavailable unavailable}.
 * If that happens again, all idle connections may be useless, so the last attempt uses a new client.
 *
 * <p>Each open request has a thread, so callers must limit their number. {@link HttpClient#sendAsync} would need no
 * thread. But it reports failures through the JDK's common pool, which the application may keep busy.
 */
final class RequestSender {
    /** If a call is given up after this time, and no other call was answered, the connections may be lost. */
    private static final Duration SILENCE = Duration.ofSeconds(4);

    private final URI uri;
    private final HttpClientSource clients;
    private final SharedSecrets secrets;
    private final CallLimit limit;
    private final Threads threads = Threads.ofOpener();
    private final ThreadPoolExecutor senders = threads.chores("coordkit-http-request", Integer.MAX_VALUE);
    private final DelayedTasks alarms = new DelayedTasks(threads);
    private final LongSupplier ticker = System::nanoTime;
    private final RetryAfter retryAfter = new RetryAfter(alarms);

    /** Each new client costs a thread and new connections. */
    private final Throttle replacements = new Throttle(Duration.ofSeconds(1), ticker);

    private final AtomicLong answers = new AtomicLong();
    private final AtomicLong answersAtReplacement = new AtomicLong();
    private final Set<CompletableFuture<?>> running = ConcurrentHashMap.newKeySet();

    RequestSender(URI uri, HttpClientSource clients, HttpAccess access, CallLimit limit) {
        this.uri = uri;
        this.clients = clients;
        this.secrets = access.secrets();
        this.limit = limit;
    }

    /** From now on, further requests wait until an open one has ended. That wait counts towards their timeout. */
    void limitOpenRequests(int most) {
        senders.setCorePoolSize(most);
        senders.setMaximumPoolSize(most);
    }

    /** Sends a request. If the returned future is cancelled, the request's connection is closed. */
    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    CompletableFuture<ReceivedAnswer> send(HttpMessage request) {
        HttpClient client = clients.current().orElse(null);
        if (client == null) {
            return CompletableFuture.failedFuture(closed());
        }
        Duration timeout = limit.ofThisCall();
        Duration wait = retryAfter.left(request);
        if (wait.toNanos() > timeout.toNanos() / 2) {
            return CompletableFuture.failedFuture(new ParticipantBusyException(
                    "The server at " + uri + " is busy. Its Retry-After ends in " + wait.toMillis() + " ms", null));
        }
        CompletableFuture<ReceivedAnswer> answer = new CompletableFuture<>();
        long start = ticker.getAsLong();
        long answersBefore = answers.get();
        running.add(answer);
        Future<?> alarm = alarms.after(timeout, () -> {
            try {
                replaceIfSilent(client, answersBefore); // first, because the caller may retry the call at once
            } finally {
                answer.completeExceptionally(new TxnException(
                        "No complete answer from " + uri + " within " + LogText.duration(timeout), null));
            }
        });
        var _ = answer.whenComplete((received, failure) -> {
            alarm.cancel(false);
            running.remove(answer);
            if (answer.isCancelled() && ticker.getAsLong() - start >= SILENCE.toNanos()) {
                replaceIfSilent(client, answersBefore);
            }
        });
        if (wait.isZero()) {
            exchange(request, answer, 1);
        } else {
            var unusedAlarm = alarms.after(wait, () -> exchange(request, answer, 1));
        }
        return answer;
    }

    /** A client that has never got an answer has no idle connections, so it stays. */
    private void replaceIfSilent(HttpClient client, long answersBefore) {
        if (answers.get() == answersBefore && answersAtReplacement.getAndSet(answersBefore) != answersBefore) {
            clients.replace(client);
        }
    }

    /** Returns whether there is a newer client. Requests that break together all wait for the same one. */
    private synchronized boolean replaceBroken(HttpClient client) {
        if (clients.isCurrent(client) && answersAtReplacement.get() != answers.get() && replacements.tryPass()) {
            answersAtReplacement.set(answers.get());
            clients.replace(client);
        }
        return !clients.isCurrent(client);
    }

    private void exchange(HttpMessage request, CompletableFuture<ReceivedAnswer> answer, int attempt) {
        HttpClient client = clients.current().orElse(null);
        if (client == null || answer.isDone()) {
            answer.completeExceptionally(closed());
            return;
        }
        HttpRequest http = toHttp(request);
        AtomicReference<@Nullable TxnException> tooLong = new AtomicReference<>();
        FutureTask<HttpResponse<byte[]>> exchange =
                new FutureTask<>(() -> client.send(http, head -> LimitedBody.of(uri, head.headers(), tooLong::set)));
        var _ = answer.whenComplete((received, failure) -> exchange.cancel(true));
        // The answer is completed after the task, so that its interrupt cannot reach the caller's code.
        senders.execute(() -> {
            exchange.run();
            try {
                ReceivedAnswer received = received(request, exchange.get());
                if (received.isUnavailable() && maySendAgain(client, attempt)) {
                    exchange(request, answer, attempt + 1);
                } else {
                    answer.complete(received);
                }
            } catch (ExecutionException e) {
                Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
                TxnException refusal = tooLong.get();
                if (refusal != null) {
                    answer.completeExceptionally(refusal);
                } else if (isBrokenConnection(cause) && maySendAgain(client, attempt)) {
                    exchange(request, answer, attempt + 1);
                } else {
                    answer.completeExceptionally(noAnswer(cause));
                }
            } catch (CancellationException e) {
                // The answer has failed already.
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private boolean maySendAgain(HttpClient client, int attempt) {
        return attempt == 1 || (attempt == 2 && replaceBroken(client));
    }

    private ReceivedAnswer received(HttpMessage request, HttpResponse<byte[]> response) {
        Map<String, String> headers = new HashMap<>();
        response.headers()
                .map()
                .forEach((name, values) -> headers.put(name.toLowerCase(Locale.ROOT), String.join(", ", values)));
        HttpMessage received = new HttpMessage(headers, response.body());
        retryAfter.note(request, response.statusCode(), received);
        ReceivedAnswer answer = new ReceivedAnswer(uri, secrets, request, response.statusCode(), received);
        if (!answer.isUnavailable()) { // or an outage behind a proxy would cost a new client every second
            answers.incrementAndGet();
        }
        return answer;
    }

    private static boolean isBrokenConnection(Throwable failure) {
        return failure instanceof IOException
                && !(failure instanceof HttpTimeoutException)
                && !(failure instanceof SSLHandshakeException);
    }

    private TxnException noAnswer(Throwable cause) {
        if (cause instanceof ConnectException) {
            return new TxnException(
                    "No connection to " + uri + ". Check the URL, and that the service is running", cause);
        }
        // The JDK quotes a malformed answer, which may repeat the request.
        String text = cause.toString();
        String hidden = secrets.hideIn(text);
        return new TxnException(
                "No answer from " + uri + ": " + LogText.brief(hidden), hidden.equals(text) ? cause : null);
    }

    /** Uses HTTP/1.1, because with HTTP/2 all calls would keep waiting on one lost connection. */
    private HttpRequest toHttp(HttpMessage request) {
        HttpRequest.Builder http = HttpRequest.newBuilder(uri)
                .version(HttpClient.Version.HTTP_1_1)
                .POST(HttpRequest.BodyPublishers.ofByteArray(request.body()));
        request.headers().forEach(http::header);
        if (!secrets.isEmpty()) {
            http.header(HttpProtocol.AUTHORIZATION, secrets.authorization());
        }
        return http.build();
    }

    private TxnException closed() {
        return new TxnException("The endpoint for " + uri + " is closed", null);
    }

    /** Lets running and later requests fail. */
    void close() {
        clients.close();
        running.forEach(answer -> answer.completeExceptionally(closed()));
        senders.shutdown();
    }
}
