package io.coordkit.samples.checkout;

import io.coordkit.testkit.TooLate;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** The messages that a server sends in one call, and the status at its end. Thread-safe. */
final class Answers<T> implements StreamObserver<T> {
    private static final long MAX_SECONDS = 60;

    private final BlockingQueue<Optional<T>> messages = new LinkedBlockingQueue<>();
    private final CompletableFuture<Status> end = new CompletableFuture<>();

    @Override
    public void onNext(T message) {
        messages.add(Optional.of(message));
    }

    @Override
    public void onError(Throwable failure) {
        end.complete(Status.fromThrowable(failure));
        messages.add(Optional.empty());
    }

    @Override
    public void onCompleted() {
        end.complete(Status.OK);
        messages.add(Optional.empty());
    }

    /** Waits for the next message. */
    T next() throws InterruptedException {
        Optional<T> next = messages.poll(MAX_SECONDS, TimeUnit.SECONDS);
        if (next == null) {
            throw new TooLate("a message from the server", null);
        }
        return next.orElseThrow(() -> new AssertionError("the call ended: " + end.join()));
    }

    /** Waits for the end of the call. Returns its code and description. */
    String end() throws Exception {
        Status status = end.get(MAX_SECONDS, TimeUnit.SECONDS);
        return status.getCode() + (status.getDescription() == null ? "" : " " + status.getDescription());
    }
}
