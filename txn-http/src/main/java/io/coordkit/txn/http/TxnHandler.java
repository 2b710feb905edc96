package io.coordkit.txn.http;

import io.coordkit.internal.SharedSecrets;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.server.WrongSecrets;
import io.coordkit.outbox.Destination;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles Coordkit's HTTP requests, without a web framework. A request calls a participant, delivers a message to its
 * destination, or asks for the outcome of a transaction. {@link TxnServer} runs the handler on the JDK's server, and
 * {@link TxnServlet} in a servlet container. It needs one URL, and ignores the path.
 *
 * <p><b>Promised:</b> the secret is checked before the body is read. A body of more than 1 MiB is rejected as soon as
 * its length is known. A participant's failure is logged here. The coordinator gets the exception's class and SQL
 * state, but never its message.
 *
 * <p><b>Not promised:</b> encryption. Configure it on the server. A client with {@link HttpAccess} can confirm and
 * cancel the branches of every coordinator, and abort undecided transactions whose coordinator is gone. It can also call
 * the participants of sagas, and deliver messages.
 *
 * <p>The handler has these limits:
 *
 * <ul>
 *   <li>A call may take 10 minutes.
 *   <li>Each endpoint that may block gets 32 threads. One kind of call, such as tries, can use at most 28 of them. A
 *       call that gets no thread within 2.5 s is answered with {@code busy}. This is logged at most once in 10 s.
 *   <li>Each destination gets 32 threads. While deliveries hang, this grows up to 128 for first attempts and 128 for
 *       retries. A message waits up to 15 s for a thread. If it arrives again while its first delivery still runs, the
 *       retry waits for the outcome of that delivery.
 * </ul>
 *
 * <p>Endpoints that may block are called on daemon threads, which exist only while there is work. So there is nothing
 * to close. The caller closes the endpoints. Thread-safe.
 */
public final class TxnHandler {
    private static final Logger log = LoggerFactory.getLogger(TxnHandler.class);

    private final BranchCallDispatcher dispatcher;
    private final SagaCallDispatcher sagas;
    private final MessageDispatcher messages;
    private final SharedSecrets secrets;
    private final WrongSecrets wrongSecrets = new WrongSecrets(log, System::nanoTime);

    private TxnHandler(
            BranchCallDispatcher dispatcher,
            SagaCallDispatcher sagas,
            MessageDispatcher messages,
            SharedSecrets secrets) {
        this.dispatcher = dispatcher;
        this.sagas = sagas;
        this.messages = messages;
        this.secrets = secrets;
    }

    /** Returns a handler that serves nothing yet. Add {@link #withSagaParticipants} or {@link #withDestinations}. */
    public static TxnHandler of(HttpAccess access) {
        return of(Map.of(), Map.of(), access);
    }

    /**
     * Returns a handler that serves participants.
     *
     * @param participants the participants by name
     */
    public static TxnHandler participants(Map<String, ? extends BranchEndpoint> participants, HttpAccess access) {
        return of(participants, Map.of(), access);
    }

    /**
     * Returns a handler that answers outcome queries.
     *
     * @param homes the endpoints that answer, such as {@code tcc.inquiries()}, by the name of the log
     */
    public static TxnHandler inquiries(Map<String, ? extends InquiryEndpoint> homes, HttpAccess access) {
        return of(Map.of(), homes, access);
    }

    /** Returns a handler that serves participants and answers outcome queries at the same URL. */
    public static TxnHandler of(
            Map<String, ? extends BranchEndpoint> participants,
            Map<String, ? extends InquiryEndpoint> homes,
            HttpAccess access) {
        return new TxnHandler(
                new BranchCallDispatcher(participants, homes),
                new SagaCallDispatcher(Map.of()),
                new MessageDispatcher(Map.of()),
                access.secrets());
    }

    /**
     * Returns a copy of this handler with these participants of sagas, in place of earlier ones. They get only the
     * calls of sagas, even if a participant of TCC or two-phase commit has the same name.
     *
     * @param participants the participants by name
     */
    public TxnHandler withSagaParticipants(Map<String, ? extends SagaEndpoint> participants) {
        return new TxnHandler(dispatcher, new SagaCallDispatcher(participants), messages, secrets);
    }

    /**
     * Returns a copy of this handler with these destinations of messages, in place of earlier ones. A message is
     * acknowledged when its destination has returned. It can arrive several times, so use an
     * {@link io.coordkit.outbox.Inbox}. Each destination gets up to 32 messages at once, and more while calls hang.
     *
     * @param destinations the destinations by the name that senders use
     */
    public TxnHandler withDestinations(Map<String, ? extends Destination> destinations) {
        return new TxnHandler(dispatcher, sagas, new MessageDispatcher(destinations), secrets);
    }

    /**
     * Answers one request. Call this from an adapter for another server. It blocks only while it reads the body, and
     * does not use its arguments after it returns.
     *
     * @param method the request's method, such as {@code POST}
     * @param headers returns the value of the header with a name in lower case; null if there is none
     * @param body the request's body. This method does not close it
     * @param peer the address of the client, for the log
     * @return the answer. The stage never fails. It may complete on a participant's thread, so send the answer on
     *     another thread
     * @throws IOException if the body cannot be read
     */
    public CompletionStage<HttpAnswer> handle(
            String method, Function<String, @Nullable String> headers, InputStream body, String peer)
            throws IOException {
        String authorization = headers.apply(HttpProtocol.AUTHORIZATION);
        if (!secrets.admits(authorization)) {
            String explanation = wrongSecrets.report("An HTTP request", LogText.brief(peer), authorization != null);
            return unread(HttpAnswer.error(401, explanation).with("www-authenticate", "Bearer"));
        }
        if (!method.equals("POST")) {
            return unread(HttpAnswer.error(405, "the method must be POST").with("allow", "POST"));
        }
        if (HttpProtocol.isTooLong(headers.apply(HttpProtocol.CONTENT_LENGTH))) {
            return tooLong();
        }
        byte[] bytes = body.readNBytes(HttpProtocol.MAX_BODY);
        if (body.read() >= 0) {
            return tooLong();
        }
        ReceivedRequest request = new ReceivedRequest(headers);
        try {
            return switch (request.operation()) {
                case HttpProtocol.INQUIRE -> dispatcher.inquiry(request);
                case HttpProtocol.ACT, HttpProtocol.COMPENSATE -> sagas.call(request, bytes);
                case HttpProtocol.FORGET -> sagas.forget(request, bytes);
                case HttpProtocol.DELIVER -> messages.deliver(request, bytes);
                default -> dispatcher.call(request, bytes);
            };
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedStage(HttpAnswer.error(400, LogText.brief(e)));
        }
    }

    private static CompletionStage<HttpAnswer> tooLong() {
        return unread(HttpAnswer.error(413, "the body must be at most " + HttpProtocol.MAX_BODY + " bytes"));
    }

    /** Closes the connection, because the server would have to read the rest of the body before the next request. */
    private static CompletionStage<HttpAnswer> unread(HttpAnswer answer) {
        return CompletableFuture.completedStage(answer.lastOfConnection());
    }
}
