package io.coordkit.samples.manual;

import io.coordkit.lock.CountingSemaphore;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LeaderElection;
import io.coordkit.lock.LockAdmin;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.MultiHold;
import io.coordkit.lock.Mutex;
import io.coordkit.lock.Permit;
import io.coordkit.lock.ReadWriteMutex;
import io.coordkit.lock.memory.MemoryLocks;
import io.coordkit.sql.SqlFence;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The examples of docs/guides/locks.md, between the marks. */
final class LocksExample {
    private LocksExample() {}

    static void mutex(LockClient locks, Consumer<String> done) throws InterruptedException {
        // mutex begins
        Mutex mutex = locks.mutex("sku:4711");
        try (Hold hold = mutex.acquire(Duration.ofSeconds(2))) { // LockTimeoutException if it stays busy
            done.accept("holding it with token " + hold.token());
            hold.check(); // LockLostException if the lock was lost; no I/O
        }
        Optional<Hold> free = mutex.tryAcquire(); // empty if it is busy now
        free.ifPresent(Hold::close);
        String report = mutex.call(
                Duration.ofSeconds(2),
                hold -> { // interrupted if the lock is lost
                    return "called with token " + hold.token();
                });
        done.accept(report);
        // mutex ends
    }

    static void fence(LockClient locks, Connection connection) throws InterruptedException, SQLException {
        // fence begins
        SqlFence fence = new SqlFence("product", "sku", 1); // table, key column, era
        try (Hold hold = locks.mutex("sku:4711").acquire(Duration.ofSeconds(2));
                PreparedStatement update =
                        connection.prepareStatement("UPDATE product SET price = 5 WHERE sku = '4711'")) {
            connection.setAutoCommit(false);
            if (fence.enter(connection, "4711", hold)) { // false if a newer holder was here: write nothing
                update.executeUpdate();
            }
            connection.commit();
        }
        // fence ends
    }

    static void job(LockClient locks, Consumer<String> done) throws InterruptedException {
        // job begins
        Optional<Hold> hold = locks.mutex("daily-invoices")
                .withLease(Duration.ofMinutes(1), Duration.ofHours(1)) // at least, at most
                .tryAcquire();
        if (hold.isPresent()) { // otherwise another process runs it: skip
            try (Hold mine = hold.get()) {
                done.accept("writing invoices with token " + mine.token());
                mine.extend(Duration.ofHours(2)); // only if there is more work than expected
            }
        }
        // job ends
    }

    static void shared(LockClient locks, Consumer<String> done) throws InterruptedException {
        Duration wait = Duration.ofSeconds(2);
        // shared begins
        ReadWriteMutex prices = locks.readWrite("prices");
        try (Hold reading = prices.read().acquire(wait)) { // together with other readers
            done.accept("read with the token of all readers, " + reading.token());
        }
        try (Hold writing = prices.write().acquire(wait)) { // alone
            done.accept("written with " + writing.token());
        }
        CountingSemaphore printers = locks.semaphore("printers", 3);
        try (Permit printer = printers.acquire(wait)) { // one of three, among all processes
            printer.check();
            done.accept("printed");
        }
        try (MultiHold both = locks.multiLock(List.of("sku:4711", "sku:4712")).acquire(wait)) {
            done.accept("moved, under " + both.token("sku:4711") + " and " + both.token("sku:4712"));
        }
        // shared ends
    }

    static LeaderElection election(LockClient locks, Consumer<String> done) {
        // election begins
        LeaderElection election = LeaderElection.stand(locks, "nightly-report", term -> {
            done.accept("leading with token " + term.token());
            while (!Thread.currentThread().isInterrupted()) { // interrupted when the lock is lost
                Thread.sleep(100);
            }
        });
        // election ends
        return election;
    }

    static void admin(LockClient locks, Consumer<String> done) throws InterruptedException {
        // admin begins
        LockAdmin admin = locks.admin();
        for (String name : admin.list("sku:", 100)) {
            admin.inspect(name).ifPresent(status -> done.accept(name + " is held by " + status.holder()));
        }
        admin.forceRelease("sku:4711", "its process hangs").ifPresent(was -> done.accept("free soon"));
        // admin ends
    }

    static void memory(Consumer<String> done) throws InterruptedException {
        // memory begins
        MemoryLocks store = MemoryLocks.create();
        try (LockClient mine = store.connect(); // two clients are like two processes
                LockClient other = store.connect()) {
            try (Hold hold = mine.mutex("sku:4711").acquire(Duration.ofSeconds(2))) {
                done.accept(hold.name() + " is busy for others: "
                        + other.mutex("sku:4711").tryAcquire().isEmpty());
                store.stop(); // an outage
            }
            store.start();
        }
        // memory ends
    }
}
