package examples.manual;

import io.coordkit.lock.FencedLock;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockAdmin;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.MultiHold;
import io.coordkit.lock.Mutex;
import io.coordkit.lock.Permit;
import io.coordkit.lock.ReadWriteMutex;
import io.coordkit.sql.SqlFence;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Lock;

/** The code of docs/guides/locks.md. */
final class LocksExample {
    private LocksExample() {}

    static void mutex(LockClient locks) throws InterruptedException {
        Mutex mutex = locks.mutex("sku:4711");
        try (Hold hold = mutex.acquire(Duration.ofSeconds(2))) { // LockTimeoutException if it stays busy
            hold.check(); // LockLostException if the lock was lost; no I/O
            System.out.println("Locked with token " + hold.token());
        }
    }

    static void reentrant(LockClient locks) {
        FencedLock lock = locks.mutex("sku:4711").asReentrantLock();
        lock.lock();
        try {
            System.out.println("Locked with token " + lock.hold().token()); // the same at each re-entry
        } finally {
            lock.unlock();
        }
    }

    static void fence(LockClient locks, Connection connection) throws InterruptedException, SQLException {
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
    }

    static void job(LockClient locks) throws InterruptedException {
        Optional<Hold> free = locks.mutex("daily-invoices")
                .withLease(Duration.ofMinutes(1), Duration.ofHours(1)) // at least, at most
                .tryAcquire();
        if (free.isPresent()) { // otherwise another process runs the job
            try (Hold hold = free.get()) {
                System.out.println("Writing invoices");
                hold.extend(Duration.ofHours(2)); // only if there is more work than expected
            }
        }
    }

    static void shared(LockClient locks, Duration wait) throws InterruptedException {
        ReadWriteMutex prices = locks.readWrite("prices");
        try (Hold reading = prices.read().acquire(wait)) { // writers call prices.write()
            reading.check();
        }
        try (Permit printer = locks.semaphore("printers", 3).acquire(wait)) {
            printer.check();
        }
        try (MultiHold both = locks.multiLock(List.of("sku:4711", "sku:4712")).acquire(wait)) {
            System.out.println(both.token("sku:4711")); // each lock has its own token
        }
    }

    static void transfer(LockClient locks) {
        Lock accounts = locks.multiLock(List.of("account:1", "account:2")).asReentrantMultiLock();
        accounts.lock();
        try {
            FencedLock first = locks.mutex("account:1").asReentrantLock(); // held already; lock() would re-enter it
            System.out.println("Locked with token " + first.hold().token());
        } finally {
            accounts.unlock();
        }
    }

    static void admin(LockClient locks) throws InterruptedException {
        LockAdmin admin = locks.admin();
        for (String name : admin.list("sku:", 100)) {
            admin.inspect(name).ifPresent(status -> System.out.println(name + ": " + status.holder()));
        }
        admin.forceRelease("sku:4711", "its process hangs");
    }
}
