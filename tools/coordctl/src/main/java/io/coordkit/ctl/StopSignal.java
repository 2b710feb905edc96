package io.coordkit.ctl;

import io.coordkit.internal.concurrent.Threads;
import java.util.concurrent.CompletableFuture;

/** Tells a command of SIGTERM, SIGINT or SIGHUP, and keeps the process alive until this object is closed. */
final class StopSignal implements AutoCloseable {
    private final CompletableFuture<Void> received = new CompletableFuture<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final Thread hook = Threads.ofOpener().create("coordctl-stop", () -> {
        received.complete(null);
        closed.join();
    });

    private StopSignal() {}

    static StopSignal watch() {
        StopSignal signal = new StopSignal();
        Runtime.getRuntime().addShutdownHook(signal.hook);
        return signal;
    }

    /** Completes when the signal arrives. */
    CompletableFuture<Void> received() {
        return received;
    }

    @Override
    public void close() {
        if (received.isDone()) {
            closed.complete(null);
            return;
        }
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException exiting) {
            closed.complete(null);
        }
    }
}
