package io.coordkit.benchmarks;

import io.coordkit.benchmarks.Rounds.Work;
import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.txn.Codec;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The work around messages, which is the same for all programs. The sender's transaction freezes an amount in a random
 * account, and the receiver's transaction confirms it. So the sum of the balances shows a lost or duplicate message.
 * Thread-safe, but only one program may send at a time.
 */
final class Traffic {
    /** Senders wait while so many messages are not delivered. */
    private static final int MAX_ON_THE_WAY = 1_000;

    private static final long MAX_PAUSE = Duration.ofMillis(10).toNanos();

    private final AtomicLong sent = new AtomicLong();
    private final Semaphore room = new Semaphore(MAX_ON_THE_WAY);
    private final Map<Long, Long> commitTimes = new ConcurrentHashMap<>();
    private volatile @Nullable Queue<Double> delays;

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
        if (delays != null) {
            commitTimes.put(payment.number(), System.nanoTime());
        }
    }

    /** Does the receiver's work. */
    void receive(Connection connection, Payment payment) throws SQLException {
        Long committed = commitTimes.remove(payment.number());
        Queue<Double> recorded = delays;
        if (committed != null && recorded != null) {
            recorded.add((System.nanoTime() - committed) / 1e6);
        }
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

    /**
     * Sends on this thread, with random pauses and without waiting for deliveries. Returns the milliseconds from the
     * beginning of each commit to the beginning of the receiver's work.
     */
    List<Double> delays(Workers program, Duration round) throws Exception {
        Queue<Double> recorded = new ConcurrentLinkedQueue<>();
        delays = recorded;
        Work work = program.of(0);
        for (long end = System.nanoTime() + round.toNanos(); System.nanoTime() - end < 0; ) {
            work.once();
            LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(MAX_PAUSE));
        }
        work.finish();
        delays = null;
        return List.copyOf(recorded);
    }

    long sent() {
        return sent.get();
    }
}
