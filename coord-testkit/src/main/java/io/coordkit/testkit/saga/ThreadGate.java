package io.coordkit.testkit.saga;

import java.util.concurrent.CompletableFuture;

/** Stops threads until a test opens it. An interruption does not end the wait, as in a paused process. Thread-safe. */
final class ThreadGate {
    private final CompletableFuture<Boolean> opened = new CompletableFuture<>();
    private volatile boolean isReached;

    void pass() {
        isReached = true;
        opened.join();
    }

    boolean isReached() {
        return isReached;
    }

    void open() {
        opened.complete(true);
    }
}
