package io.coordkit.benchmarks;

import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.outbox.Outbox;
import io.coordkit.txn.Codec;
import io.coordkit.txn.outbox.SqlOutbox;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Waiting messages in the outbox of a PostgreSQL database. Each delivery adds 1 to a balance. The outbox is open only
 * during a measurement. Not thread-safe.
 */
final class Backlog {
    static final String DESTINATION = "backlog";
    private static final int THREADS = 16;
    /** The IDs ascend, as those of the outbox do. */
    private static final String INSERT = """
            INSERT INTO coordkit_outbox (id, destination, message_key, created_ms, failures, due_ms, body_size, body)
            SELECT id, '%s', %s, extract(epoch FROM now()) * 1000, 0, 0, length(account), account
            FROM (SELECT lpad(n::text, 36, '0') AS id, (n %% %d)::text::bytea AS account
                  FROM generate_series(%d, %d) AS n) AS messages
            """;

    private final Bank bank;
    private final boolean hasKeys;
    private final Traffic traffic = new Traffic();
    private final LongAdder delivered = new LongAdder();
    private long written;

    /** @param hasKeys whether the account is the key of a message */
    Backlog(Bank bank, boolean hasKeys) {
        this.bank = bank;
        this.hasKeys = hasKeys;
        open().close(); // creates the tables
    }

    private Outbox open() {
        return SqlOutbox.builder(bank.pool()).open();
    }

    /** Adds messages with one statement, because sending a million would take minutes. */
    void add(long messages) throws SQLException {
        String key = hasKeys ? "account" : "'\\xff'::bytea || id::bytea";
        bank.execute(INSERT.formatted(DESTINATION, key, Bank.ACCOUNTS, written + 1, written + messages));
        written += messages;
    }

    /** Delivers at least so many of the waiting messages, and returns the deliveries per second. */
    double deliver(int messages) throws InterruptedException {
        try (Outbox outbox = open()) {
            long began = System.nanoTime();
            deliver(outbox, messages);
            return messages / ((System.nanoTime() - began) / 1e9);
        }
    }

    /** Delivers at least so many messages, and then returns the bytes in the heap while the outbox is still open. */
    long heapAfter(int messages) throws InterruptedException {
        try (Outbox outbox = open()) {
            deliver(outbox, messages);
            return HeldLocks.usedMemory();
        }
    }

    private void deliver(Outbox outbox, int messages) throws InterruptedException {
        CountDownLatch missing = new CountDownLatch(messages);
        outbox.deliverTo(DESTINATION, message -> {
            int account = Integer.parseInt(message.read(Codec.text()));
            bank.commit(connection -> Bank.update(connection, Bank.CREDIT, account));
            delivered.increment();
            missing.countDown();
        });
        if (!missing.await(1, TimeUnit.MINUTES)) {
            throw new IllegalStateException("The backlog was not delivered in a minute. The measurement is not valid");
        }
    }

    /** Returns the messages per second to another destination, while each delivery of the backlog fails. */
    double sendBeside(Duration round) throws Exception {
        try (Outbox outbox = open()) {
            outbox.deliverTo(DESTINATION, message -> {
                throw new IOException("The destination is down");
            });
            Workers workers = OutboxMessages.through(outbox, bank, traffic, hasKeys);
            return Rounds.run(THREADS, workers, round.toNanos());
        }
    }

    /** Checks that each message was either delivered once, or is still waiting. */
    void check() throws SQLException {
        bank.checkBalances(delivered.sum() + traffic.sent());
        long left = bank.number("SELECT COUNT(*) FROM coordkit_outbox");
        if (left != written - delivered.sum()) {
            throw new IllegalStateException("Of " + written + " messages, " + delivered.sum() + " were delivered and "
                    + left + " are left. The measurement is not valid");
        }
    }
}
