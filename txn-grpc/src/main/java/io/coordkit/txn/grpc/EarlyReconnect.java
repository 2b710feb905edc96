package io.coordkit.txn.grpc;

import io.coordkit.internal.logging.Throttle;
import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a gRPC channel connect again earlier than it would by itself.
 *
 * <p>If a channel has lost its server, it waits up to two minutes before it connects again. Until then, all calls fail
 * without being sent. With this class, a new call ends that wait, at most once in 500 ms.
 *
 * <p>A connection can also be lost without notice, for example if a firewall forgets it. TCP notices this only after
 * some 15 minutes, and all calls until then time out. With this class, later calls use a new connection if calls have
 * waited for 4 s without any answer. If the server is only slow, it can still answer the earlier calls on the old
 * connection.
 *
 * <p>If a connection is lost during its handshake, gRPC waits for it without a limit. So a channel that has not connected
 * for 40 s starts anew. This time doubles, because the channel may need 30 s for each dead address of its server.
 *
 * <p>If an instance answers that it is shutting down, later calls use a new connection too. The application's own server
 * may keep the old one open for long.
 *
 * <p>Keepalive pings are not needed for this. By default, gRPC servers reject them if they come more often than every
 * 5 minutes.
 *
 * <p>Thread-safe.
 */
final class EarlyReconnect {
    private static final Logger log = LoggerFactory.getLogger(EarlyReconnect.class);
    private static final long SILENCE_NANOS = Duration.ofSeconds(4).toNanos();
    private static final long FIRST_CONNECT_NANOS = Duration.ofSeconds(40).toNanos();
    private static final long MAX_CONNECT_NANOS = 8 * FIRST_CONNECT_NANOS;

    private final Channel channel;
    private final LongSupplier ticker;
    private final Throttle reconnects;

    /** The calls on one connection fail together, and must not each end the next connection. */
    private final Throttle departures;

    /** Since when calls have waited without any answer; null if no call waits. */
    private final AtomicReference<@Nullable Silence> silence = new AtomicReference<>();

    /** Null while the channel is connected. */
    private final AtomicReference<@Nullable Connecting> connecting = new AtomicReference<>();

    private record Silence(long since) {}

    private record Connecting(long since, long limit) {}

    EarlyReconnect(Channel channel, LongSupplier ticker) {
        this.channel = channel;
        this.ticker = ticker;
        this.reconnects = new Throttle(Duration.ofMillis(500), ticker);
        this.departures = new Throttle(Duration.ofMillis(100), ticker);
    }

    /** Must be called before each call on the channel. */
    void begin() {
        silence.compareAndSet(null, new Silence(ticker.getAsLong()));
        if (channel instanceof ManagedChannel managed) {
            ConnectivityState state = managed.getState(false);
            if (state == ConnectivityState.READY) {
                connecting.set(null);
            } else if (state != ConnectivityState.IDLE) {
                restartIfOverdue(managed);
            }
            if (state == ConnectivityState.TRANSIENT_FAILURE && reconnects.tryPass()) {
                managed.resetConnectBackoff();
            }
        }
    }

    private void restartIfOverdue(ManagedChannel managed) {
        long now = ticker.getAsLong();
        Connecting known = connecting.get();
        if (known == null) {
            connecting.compareAndSet(null, new Connecting(now, FIRST_CONNECT_NANOS));
        } else if (now - known.since() >= known.limit()
                && connecting.compareAndSet(
                        known, new Connecting(now, Math.min(2 * known.limit(), MAX_CONNECT_NANOS)))) {
            log.debug("There is still no connection to {}, so the channel starts anew", managed.authority());
            managed.enterIdle();
        }
    }

    /** Must be called when a call was answered. */
    void answered() {
        silence.set(null);
    }

    /** Must be called when a call has failed or was cancelled. */
    void failed(Throwable failure) {
        Status.Code code = Status.fromThrowable(failure).getCode();
        if (failure instanceof CancellationException
                || code == Status.Code.CANCELLED
                || code == Status.Code.DEADLINE_EXCEEDED) {
            replaceIfSilent();
        } else {
            answered(); // the server has answered, or the channel knows that the connection is lost
        }
        if (RefusalStatuses.isClosing(failure) && channel instanceof ManagedChannel managed && departures.tryPass()) {
            log.debug("An instance of {} is shutting down: the next call uses a new connection", managed.authority());
            managed.enterIdle();
        }
    }

    private void replaceIfSilent() {
        Silence known = silence.get();
        if (known != null
                && ticker.getAsLong() - known.since() >= SILENCE_NANOS
                && channel instanceof ManagedChannel managed
                && managed.getState(false) == ConnectivityState.READY // or it would interrupt an attempt to connect
                && silence.compareAndSet(known, null)) {
            log.debug("No answer from {} for 4 s or more: the next call uses a new connection", managed.authority());
            managed.enterIdle();
        }
    }
}
