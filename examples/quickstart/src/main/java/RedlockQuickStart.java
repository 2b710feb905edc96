import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import java.time.Duration;

public class RedlockQuickStart {
    public static void main(String[] args) throws InterruptedException {
        System.out.println("Waiting for a quorum. New servers vote after 30 s.");
        try (LockClient locks = Locks.open("redlock://localhost:6381,localhost:6382,localhost:6383");
                Hold hold = locks.mutex("sku:4711").acquire(Duration.ofMinutes(1))) {
            System.out.println("Locked " + hold.name() + " with token " + hold.token());
        }
    }
}
