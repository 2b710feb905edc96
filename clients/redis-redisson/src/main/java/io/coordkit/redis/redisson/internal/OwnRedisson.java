package io.coordkit.redis.redisson.internal;

import io.coordkit.internal.concurrent.Threads;
import io.coordkit.redis.internal.TlsProbe;
import io.netty.channel.EventLoopGroup;
import io.netty.util.HashedWheelTimer;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.client.RedisConnectionException;
import org.redisson.config.Config;
import org.redisson.connection.ServiceManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and closes Redisson clients whose threads are all daemons, so they do not keep the JVM running. If a program
 * ends without closing its client, its locks expire.
 */
final class OwnRedisson {
    private static final Logger log = LoggerFactory.getLogger(OwnRedisson.class);
    private static final Duration FIRST_CHECK = Duration.ofSeconds(1);
    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration QUIET_PERIOD = Duration.ofMillis(100);
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(2);

    private OwnRedisson() {}

    /**
     * Creates a client and connects it. Close the client with {@link #close}.
     *
     * @param threads the number of threads for network I/O, and also the number of threads for callbacks
     * @param uris the servers in the configuration, each {@code redis://host:port} or {@code rediss://host:port}
     * @throws org.redisson.client.RedisException if the client cannot connect
     */
    static RedissonClient create(Config config, int threads, List<String> uris) {
        // Netty's event loops need threads of Netty's own class for their buffer caches.
        EventLoopGroup loops = RedissonVersion.eventLoops(threads, new DefaultThreadFactory("redisson-netty", true));
        ExecutorService workers =
                Executors.newFixedThreadPool(threads, Threads.ofOpener().factory("redisson"));
        config.setEventLoopGroup(loops).setExecutor(workers).setLazyInitialization(true);
        Redisson redisson;
        try {
            redisson = (Redisson) Redisson.create(config);
        } catch (RuntimeException e) {
            end(config);
            throw e;
        }
        try {
            replaceTimer(redisson.getServiceManager());
            connect(redisson, uris);
            return redisson;
        } catch (RuntimeException e) {
            redisson.shutdown(0, 0, TimeUnit.MILLISECONDS); // without a wait, because no call can still succeed
            end(config);
            throw e;
        }
    }

    /**
     * Replaces Redisson's timer by one with a daemon thread, because Redisson has no setting for this thread. Must be
     * called before the timer is first used.
     */
    private static void replaceTimer(ServiceManager services) {
        try {
            Field timer = ServiceManager.class.getDeclaredField("timer");
            timer.setAccessible(true);
            HashedWheelTimer unused = services.getTimer();
            timer.set(
                    services,
                    new HashedWheelTimer(
                            Threads.ofOpener().factory("redisson-timer"),
                            TICK.toMillis(),
                            TimeUnit.MILLISECONDS,
                            1024,
                            false));
            unused.stop();
        } catch (ReflectiveOperationException | RuntimeException e) {
            log.warn(
                    "With this version of Redisson, the JVM runs until the Redisson client is closed. Always close the"
                            + " client, or use the Redisson version that Coordkit was built with",
                    e);
        }
    }

    /**
     * Connects on a separate thread. Meanwhile this thread checks whether only one side uses TLS. So this mistake is
     * reported at once instead of as a timeout.
     */
    private static void connect(Redisson redisson, List<String> uris) {
        FutureTask<?> connecting = new FutureTask<>(() -> RedissonVersion.connect(redisson), true);
        Thread thread = Threads.ofOpener().start("redisson-connect", connecting);
        try {
            if (!isDone(connecting, FIRST_CHECK)) {
                refuseMismatch(uris);
            }
            connecting.get();
        } catch (ExecutionException e) {
            refuseMismatch(uris);
            throw e.getCause() instanceof RuntimeException failure ? failure : new RedisConnectionException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RedisConnectionException("interrupted while connecting", e);
        } finally {
            end(thread);
        }
    }

    /**
     * Ends the thread that connects. This must happen before the event loops are closed, because the thread uses them.
     */
    private static void end(Thread connecting) {
        connecting.interrupt();
        try {
            connecting.join(CLOSE_LIMIT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static boolean isDone(FutureTask<?> task, Duration limit) throws ExecutionException, InterruptedException {
        try {
            task.get(limit.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        }
    }

    private static void refuseMismatch(List<String> uris) {
        Optional<String> mismatch = TlsProbe.mismatch(uris);
        if (mismatch.isPresent()) {
            throw new RedisConnectionException(mismatch.get());
        }
    }

    /** Closes a client that {@link #create} has returned, and ends its threads. */
    static void close(RedissonClient redisson) {
        redisson.shutdown();
        end(redisson.getConfig());
    }

    /**
     * Ends the threads and closes all connections. Redisson itself stops Netty's event loops at once. A connection that
     * is being opened at that moment would stay open until the JVM ends. So this method lets the loops run for a short
     * quiet period.
     */
    private static void end(Config config) {
        config.getExecutor().shutdown();
        config.getEventLoopGroup()
                .shutdownGracefully(QUIET_PERIOD.toMillis(), CLOSE_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(2 * CLOSE_LIMIT.toMillis());
    }
}
