package examples;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LeaderElection;
import io.coordkit.lock.LeaderListener;
import io.coordkit.lock.LeaderStatus;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.Locks;
import java.time.Duration;

/**
 * Two machines elect a leader, which resigns later. The optional argument is the URI of a lock store, such as
 * {@code redis://localhost:6379}.
 */
public class Election {
    private static final Duration WAIT = Duration.ofMinutes(1);

    public static void main(String[] args) throws InterruptedException {
        String store = args.length == 0 ? "memory:example" : args[0];
        try (LockClient locks = Locks.open(store);
                LeaderElection first = join(locks, "web-1:8080")) {
            first.await(WAIT);
            try (LeaderElection second = join(locks, "web-2:8080")) { // usually in another process
                first.resign();
                second.await(WAIT);
                String leader = LeaderElection.leaderOf(locks, "scheduler") // any process can ask
                        .flatMap(LeaderStatus::address)
                        .orElse("unknown");
                System.out.println("The leader is " + leader);
            }
        }
    }

    static LeaderElection join(LockClient locks, String address) {
        return LeaderElection.join(locks, "scheduler", address, new LeaderListener() {
            @Override
            public void elected(Hold leadership) {
                System.out.println(address + " starts its scheduler with token " + leadership.token());
            }

            @Override
            public void deposed() {
                System.out.println(address + " stops its scheduler");
            }
        });
    }
}
