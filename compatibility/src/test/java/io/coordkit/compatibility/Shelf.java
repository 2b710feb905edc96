package io.coordkit.compatibility;

import io.coordkit.id.RangeAllocator;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import java.time.Duration;

/** Data for a store of locks: a held lock, an entered fence, issued IDs and a leased worker ID. */
final class Shelf {
    static final String LOCK = "sku:4711";
    static final String GUARDED = "stock:4711";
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
        Hold hold = locks.mutex(LOCK).acquire(Duration.ofSeconds(10));
        if (!fence.enter(hold)) {
            throw new IllegalStateException("The fence has refused its first owner");
        }
        workers.acquire(Shop.TAG, 1, Shop.WINDOW);
        long lastId = ranges.allocate(Shop.TAG, 100).to() - 1;
        hold.check(); // on a busy machine, the lock may be gone before its data is saved
        return hold.token() + " " + lastId;
    }
}
