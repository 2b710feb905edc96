package io.coordkit.benchmarks;

import io.coordkit.benchmarks.Rounds.Work;
import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.txn.Codec;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The work around messages, which is the same for all programs. The sender's transaction freezes an amount in a random
 * account, and the receiver's transaction confirms it. So the sum of the balances shows a lost or duplicate message.
 * Thread-safe, but only one program may send at a time.
 */
final class Traffic {
    /** Senders wait while so many messages are not delivered. */
    private static final int MAX_ON_THE_WAY = 1_000;

    private final AtomicLong sent = new AtomicLong();
    private final Semaphore room = new Semaphore(MAX_ON_THE_WAY);

    /** The content of a message. */
    record Payment(long number, int account) {
        static final Codec<Payment> CODEC = Codec.of(
                payment -> ByteBuffer.allocate(12)
                        .putLong(payment.number)
                        .putInt(payment.account)
                        .array(),
                bytes -> new Payment(
                        ByteBuffer.wrap(bytes).getLong(0),
                        ByteBuffer.wrap(bytes).getInt(8)));
    }

    /** A way to send messages. */
    interface Program {
        /** Calls {@link #send} in a new transaction, and commits it. Later, another thread calls {@link #receive}. */
        void commit(Payment payment) throws SQLException;
    }

    /** Does the sender's work, and writes the message. The commit must follow at once. */
    void send(Connection connection, Payment payment, Bank.Transaction write) throws SQLException {
        Bank.update(connection, Bank.TRY, payment.account());
        write.run(connection);
    }

    /** Does the receiver's work. */
    void receive(Connection connection, Payment payment) throws SQLException {
        Bank.update(connection, Bank.CONFIRM, payment.account());
        delivered();
    }

    /** Counts a delivery without any work of a receiver. */
    void delivered() {
        room.release();
    }

    /** Lets each thread send as fast as it can. A round ends when all its messages are delivered. */
    Workers repeating(Program program) {
        return thread -> new Work() {
            @Override
            public void once() throws InterruptedException, SQLException {
                take(1);
                program.commit(new Payment(sent.incrementAndGet(), Bank.anyAccount()));
            }

            @Override
            public void finish() throws InterruptedException {
                take(MAX_ON_THE_WAY);
                room.release(MAX_ON_THE_WAY);
            }
        };
    }

    private void take(int permits) throws InterruptedException {
        if (!room.tryAcquire(permits, 1, TimeUnit.MINUTES)) {
            throw new IllegalStateException("A message was not delivered in a minute. The measurement is not valid");
        }
    }

    long sent() {
        return sent.get();
    }
}
