package io.coordkit.txn.outbox;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.Outbox;
import io.coordkit.testkit.Patiently;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;

/** What the tests of failing deliveries need. Each test has a database of its own. */
abstract class Deliveries {
    static final Duration MAX_WAIT = Duration.ofSeconds(25);

    /** The keys of the messages that have arrived. */
    final List<String> arrived = new CopyOnWriteArrayList<>();

    final Destination receiver = message -> arrived.add(message.key().orElseThrow());
    final Warnings warnings = new Warnings();

    /** Completes at the end of the test. Its {@code get} ends at an interrupt, and its {@code join} does not. */
    final CompletableFuture<Boolean> end = new CompletableFuture<>();

    private final Deque<Runnable> closings = new ArrayDeque<>();

    @AfterEach
    final void closeAll() {
        end.complete(true);
        closings.forEach(Runnable::run);
        warnings.close();
    }

    /** Returns a pool of HikariCP's default size. */
    final HikariDataSource pool(String url) {
        HikariDataSource pool = Database.pool(url, config -> config.setMaximumPoolSize(10));
        closings.push(pool::close);
        return pool;
    }

    final Outbox open(SqlOutbox.Builder builder) {
        Outbox outbox = builder.open();
        closings.push(outbox::close);
        return outbox;
    }

    static SqlOutbox.Builder quick(HikariDataSource pool) {
        return SqlOutbox.builder(pool).pollInterval(Duration.ofMillis(50)).retryMax(Duration.ofMillis(10));
    }

    static String send(Outbox outbox, String destination, String key) throws SQLException {
        return outbox.inTransaction(connection -> outbox.send(destination, key, new byte[0]));
    }

    /** Sends messages to "mail", with the keys "bad 0", "bad 1" and so on. */
    static void sendBad(Outbox outbox, int keys) throws SQLException {
        outbox.inTransaction(connection -> IntStream.range(0, keys)
                .mapToObj(i -> outbox.send("mail", "bad " + i, new byte[0]))
                .toList());
    }

    /** Notes each call, and never answers for a bad key. */
    final void hangIfBad(Message message) throws Exception {
        receiver.deliver(message);
        if (message.key().orElseThrow().startsWith("bad")) {
            end.get();
        }
    }

    final void awaitArrival(String key) {
        await("the message of " + key, () -> arrived.contains(key));
    }

    static void await(String what, BooleanSupplier condition) {
        Patiently.await(what, MAX_WAIT, condition);
    }

    /** Takes that time, and ignores interrupts. */
    static void take(Duration time) {
        new CompletableFuture<Boolean>()
                .completeOnTimeout(true, time.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }
}
