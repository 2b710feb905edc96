package io.coordkit.internal.server;

import io.coordkit.internal.concurrent.DelayedTasks;
import io.coordkit.internal.concurrent.Threads;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/**
 * Threads that read requests and send answers for the JDK's server. That server waits for ever for a client that has
 * disappeared in the middle of a request. So a task that takes too long is interrupted, which closes its connection.
 * Code of the application never runs on these threads, unless it says that it does not block.
 *
 * <p>The threads exist only while there is work. Thread-safe.
 */
public final class TransferThreads implements Executor {
    private static final int THREADS = 64;

    private final Executor pool;
    private final DelayedTasks alarms;
    private final Duration limit;

    public TransferThreads(Duration limit) {
        Threads threads = Threads.ofOpener();
        this.pool = threads.pool("coordkit-http-server", THREADS);
        this.alarms = new DelayedTasks(threads);
        this.limit = limit;
    }

    /**
     * Sets three system properties, unless they are set. The JDK reads them only when the first server of the JVM
     * starts, so call this before each server is created. The first one avoids a delay of 40 ms for each answer. The
     * second one frees abandoned connections, and is longer than the longest call to a participant. Without the
     * third one, the server closes connections without notice as soon as 200 are idle.
     */
    public static void configureTheJdk() {
        System.getProperties().putIfAbsent("sun.net.httpserver.nodelay", "true");
        System.getProperties().putIfAbsent("sun.net.httpserver.maxRspTime", "660");
        System.getProperties().putIfAbsent("sun.net.httpserver.maxIdleConnections", "10000");
    }

    @Override
    public void execute(Runnable task) {
        pool.execute(() -> {
            FutureTask<Boolean> running = new FutureTask<>(task, true);
            Future<?> alarm = alarms.after(limit, () -> running.cancel(true));
            running.run();
            alarm.cancel(false);
        });
    }
}
