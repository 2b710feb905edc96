package io.coordkit.benchmarks;

import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.benchmarks.Traffic.Payment;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The least that a message needs in plain JDBC, so that another process could deliver it: one insert. The message
 * reaches the receiver's thread in memory, and one statement deletes all messages that were delivered in 50 ms. It has
 * no order, no claims and no retries. Thread-safe.
 */
final class MinimalMessages implements AutoCloseable {
    /** The default of Coordkit, and of Spring Boot. */
    private static final int RECEIVERS = 8;

    private static final long DELETE_MILLIS = 50;

    private final Bank bank;
    private final Traffic traffic;
    private final ExecutorService receivers = Executors.newFixedThreadPool(RECEIVERS);
    private final ScheduledExecutorService deleter = Executors.newSingleThreadScheduledExecutor();
    private final BlockingQueue<Long> delivered = new LinkedBlockingQueue<>();

    MinimalMessages(Bank bank, Traffic traffic) throws SQLException {
        this.bank = bank;
        this.traffic = traffic;
        bank.execute("CREATE TABLE message (id BIGINT PRIMARY KEY, body BYTEA)");
        var _ = deleter.scheduleWithFixedDelay(this::delete, 0, DELETE_MILLIS, TimeUnit.MILLISECONDS);
    }

    Workers workers() {
        return traffic.repeating(payment -> {
            bank.commit(connection -> traffic.send(connection, payment, same -> insert(same, payment)));
            receivers.execute(() -> deliver(payment));
        });
    }

    private static void insert(Connection connection, Payment payment) throws SQLException {
        Bank.update(connection, "INSERT INTO message VALUES (?, ?)", payment.number(), Payment.CODEC.write(payment));
    }

    private void deliver(Payment payment) {
        try {
            bank.commit(connection -> traffic.receive(connection, payment));
            delivered.add(payment.number());
        } catch (SQLException e) {
            throw new IllegalStateException("Message " + payment.number() + " could not be delivered", e);
        }
    }

    private void delete() {
        List<Long> numbers = new ArrayList<>();
        if (delivered.drainTo(numbers) > 0) {
            Object ids = numbers.stream().mapToLong(Long::longValue).toArray();
            try (Connection connection = bank.pool().getConnection()) {
                Bank.update(connection, "DELETE FROM message WHERE id = ANY (?)", ids);
            } catch (SQLException e) {
                throw new IllegalStateException("Delivered messages could not be deleted", e);
            }
        }
    }

    @Override
    public void close() {
        receivers.shutdown();
        deleter.shutdown();
    }
}
