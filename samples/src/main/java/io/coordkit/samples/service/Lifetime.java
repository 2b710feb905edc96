package io.coordkit.samples.service;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes everything that a program has opened, the newest first. This happens after a failed start, on a signal, or
 * when the parent process ends. Thread-safe.
 */
public final class Lifetime implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Lifetime.class);

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final ReentrantLock closing = new ReentrantLock();

    /** Registers an object that {@link #close} closes. */
    public <T extends AutoCloseable> T owns(T part) {
        synchronized (opened) {
            opened.push(part);
        }
        return part;
    }

    /**
     * Serves until the process is asked to end.
     *
     * @param untilInputEnds whether to end when standard input ends, which means that the parent process has ended
     * @param registration registers the service with its port. Its result is closed before the server, so clients use
     *     other servers before this one rejects calls
     */
    public void serve(GrpcServer server, boolean untilInputEnds, IntFunction<AutoCloseable> registration)
            throws InterruptedException {
        owns(server);
        owns(registration.apply(server.port()));
        Runtime.getRuntime().addShutdownHook(new Thread(this::close, "shutdown"));
        if (untilInputEnds) {
            Thread watch = new Thread(Lifetime::exitAtEndOfInput, "parent-watch");
            watch.setDaemon(true);
            watch.start();
        }
        server.await();
    }

    private static void exitAtEndOfInput() {
        try {
            while (System.in.read() >= 0) {
                // The parent writes nothing. Only the end of the stream matters.
            }
        } catch (IOException e) {
            log.info("Reading standard input failed, so the parent process has probably ended", e);
        }
        System.exit(0);
    }

    /**
     * Closes all registered objects. A second caller waits for the first one. Otherwise the shutdown hook could return,
     * and end the process, while the main thread still closes a database.
     */
    @Override
    public void close() {
        closing.lock();
        try {
            closeParts();
        } finally {
            closing.unlock();
        }
    }

    private void closeParts() {
        while (true) {
            AutoCloseable part;
            synchronized (opened) {
                part = opened.poll();
            }
            if (part == null) {
                return;
            }
            try {
                part.close();
            } catch (Exception e) {
                if (e instanceof InterruptedException) {
                    Thread.currentThread().interrupt();
                }
                log.warn("{} could not be closed", part, e);
            }
        }
    }
}
