package io.coordkit.compatibility;

import io.coordkit.id.RangeAllocator;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LeaderElection;
import io.coordkit.lock.LeaderListener;
import io.coordkit.lock.LeaderStatus;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import java.time.Duration;
import java.util.Optional;

/** Data for a store of locks: a held lock, a leader, an entered fence, issued IDs and a leased worker ID. */
final class Shelf {
    static final String LOCK = "sku:4711";
    static final String GUARDED = "stock:4711";
    static final String ELECTION = "scheduler";
    static final String LEADER = "web-1:8080";
    static final int ERA = 0;
    static final LockOptions OPTIONS = LockOptions.DEFAULTS.withTtl(Duration.ofSeconds(2));

    /** Enters a fence. */
    @FunctionalInterface
    interface Fence {
        boolean enter(Hold hold) throws Exception;
    }

    private Shelf() {}

    /** Lets the released version acquire everything and release nothing. Returns the token and the last ID. */
    static String take(LockClient locks, Fence fence, RangeAllocator ranges, WorkerLeaseSource workers)
            throws Exception {
        lead(locks);
        Hold hold = locks.mutex(LOCK).acquire(Duration.ofSeconds(10));
        if (!fence.enter(hold)) {
            throw new IllegalStateException("The fence has refused its first owner");
        }
        workers.acquire(Shop.TAG, 1, Shop.WINDOW);
        long lastId = ranges.allocate(Shop.TAG, 100).to() - 1;
        hold.check(); // on a busy machine, the lock may be gone before its data is saved
        return hold.token() + " " + lastId;
    }

    private static void lead(LockClient locks) throws InterruptedException {
        LeaderElection.join(locks, ELECTION, LEADER, new LeaderListener() {
            @Override
            public void elected(Hold leadership) {}

            @Override
            public void deposed() {}
        });
        while (addressOfLeader(locks).isEmpty()) {
            Thread.sleep(10);
        }
    }

    static Optional<String> addressOfLeader(LockClient locks) throws InterruptedException {
        return LeaderElection.leaderOf(locks, ELECTION).flatMap(LeaderStatus::address);
    }
}
