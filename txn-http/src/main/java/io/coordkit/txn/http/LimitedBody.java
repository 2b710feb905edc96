package io.coordkit.txn.http;

import io.coordkit.txn.TxnException;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Collects the body of an answer. Gives up as soon as it is known to be longer than the limit. */
final class LimitedBody implements HttpResponse.BodySubscriber<byte[]> {
    private final URI server;
    private final boolean declaredTooLong;
    private final Consumer<TxnException> onTooLong;
    private final CompletableFuture<byte[]> body = new CompletableFuture<>();
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private Flow.@Nullable Subscription subscription;

    /**
     * Returns the reader of an answer. It discards a result that is declared as too large, because the headers suffice
     * to reject the call.
     *
     * @param onTooLong gets the reason, because the JDK may only report that the connection was closed
     */
    static HttpResponse.BodySubscriber<byte[]> of(URI server, HttpHeaders headers, Consumer<TxnException> onTooLong) {
        return HttpProtocol.isTooLong(
                        headers.firstValue(HttpProtocol.RESULT_LENGTH).orElse(null))
                ? HttpResponse.BodySubscribers.replacing(new byte[0])
                : new LimitedBody(server, headers, onTooLong);
    }

    private LimitedBody(URI server, HttpHeaders headers, Consumer<TxnException> onTooLong) {
        this.onTooLong = onTooLong;
        this.server = server;
        this.declaredTooLong = HttpProtocol.isTooLong(
                headers.firstValue(HttpProtocol.CONTENT_LENGTH).orElse(null));
    }

    @Override
    public CompletionStage<byte[]> getBody() {
        return body;
    }

    @Override
    public void onSubscribe(Flow.Subscription given) {
        subscription = given;
        if (declaredTooLong) {
            giveUp();
        } else {
            given.request(Long.MAX_VALUE);
        }
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
        for (ByteBuffer buffer : buffers) {
            if (buffer.remaining() > HttpProtocol.MAX_BODY - bytes.size()) {
                giveUp();
                return;
            }
            byte[] part = new byte[buffer.remaining()];
            buffer.get(part);
            bytes.writeBytes(part);
        }
    }

    private void giveUp() {
        TxnException reason = new TxnException(
                "The answer from " + server + " does not count: it has more than " + HttpProtocol.MAX_BODY + " bytes",
                null);
        onTooLong.accept(reason);
        body.completeExceptionally(reason);
        Objects.requireNonNull(subscription).cancel();
    }

    @Override
    public void onError(Throwable failure) {
        body.completeExceptionally(failure);
    }

    @Override
    public void onComplete() {
        body.complete(bytes.toByteArray());
    }
}
