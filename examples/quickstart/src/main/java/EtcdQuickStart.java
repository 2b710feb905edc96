import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import java.time.Duration;

public class EtcdQuickStart {
    public static void main(String[] args) throws InterruptedException {
        try (LockClient locks = Locks.open("etcd://localhost:2379");
                Hold hold = locks.mutex("sku:4711").acquire(Duration.ofSeconds(10))) {
            System.out.println("Locked " + hold.name() + " with token " + hold.token());
            System.out.println("Free for others: " + locks.mutex("sku:4711").tryAcquire().isPresent());
        }
    }
}
