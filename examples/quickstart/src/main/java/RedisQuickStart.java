import io.coordkit.lock.FencedLock;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;

public class RedisQuickStart {
    public static void main(String[] args) {
        try (LockClient locks = Locks.open("redis://localhost:6379")) {
            FencedLock lock = locks.mutex("sku:4711").asReentrantLock();
            lock.lock(); // the watchdog renews the lock until the last unlock
            try {
                lock.lock(); // the same thread may enter again
                System.out.println("Locked " + lock.getHoldCount() + " times with token " + lock.hold().token());
                lock.unlock();
            } finally {
                lock.unlock();
            }
        }
    }
}
