package io.coordkit.id.segment;

import io.coordkit.CoordException;
import io.coordkit.Coordkit;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Patiently;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import javax.sql.DataSource;

/** An application that starts in the background, and then draws segment and Snowflake IDs until it is closed. */
final class LoadedInstance implements AutoCloseable {
    static final String SEGMENT = "order";
    static final String SNOWFLAKE = "event";

    /** Several of its segments. */
    private static final int SOME = 200;

    private final Map<String, Queue<Long>> issued =
            Map.of(SEGMENT, new ConcurrentLinkedQueue<>(), SNOWFLAKE, new ConcurrentLinkedQueue<>());
    private final CompletableFuture<Void> running;
    private volatile boolean closed;

    LoadedInstance(DataSource database, CoordObserver observer) {
        running = CompletableFuture.runAsync(
                () -> run(() -> open(database, "5s", observer)), task -> new Thread(task, "instance").start());
    }

    static Coordkit open(DataSource database, String window, CoordObserver observer) {
        return Coordkit.on(database)
                .observer(observer)
                .set("coordkit.ids.order.step", "50")
                .set("coordkit.ids.order.runway", "0s")
                .set("coordkit.ids.event.type", "snowflake")
                .set("coordkit.ids.event.window", window)
                .open();
    }

    private void run(Supplier<Coordkit> start) {
        while (!closed) {
            Coordkit kit;
            try {
                kit = start.get();
            } catch (CoordException primaryIsDown) {
                pause(Duration.ofMillis(100));
                continue;
            }
            try (kit) {
                while (!closed) {
                    issued.forEach((tag, ids) -> draw(kit, tag, ids));
                    pause(Duration.ofMillis(1));
                }
            }
        }
    }

    private static void draw(Coordkit kit, String tag, Queue<Long> ids) {
        try {
            ids.add(kit.ids(tag).next());
        } catch (CoordException primaryIsDown) {
            // The next round tries again.
        }
    }

    private static void pause(Duration time) {
        LockSupport.parkNanos(time.toNanos());
    }

    Queue<Long> issued(String tag) {
        return Objects.requireNonNull(issued.get(tag));
    }

    boolean hasIssuedSome() {
        return issued(SEGMENT).size() >= SOME;
    }

    /** Waits until this instance has fetched and used further segments. */
    void awaitMore(Duration maxWait) {
        issued.forEach((tag, ids) -> {
            int before = ids.size();
            Patiently.await("further IDs of " + tag, maxWait, () -> ids.size() >= before + SOME);
        });
    }

    @Override
    public void close() {
        closed = true;
        running.join();
    }
}
