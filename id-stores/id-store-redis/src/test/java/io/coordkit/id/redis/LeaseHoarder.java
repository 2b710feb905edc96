package io.coordkit.id.redis;

import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.WorkerLease;
import io.coordkit.id.WorkerLeaseSource;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A separate process that leases worker IDs and renews them until it is killed. Arguments: URI, tag, number of
 * workers, how many to lease, window.
 */
final class LeaseHoarder {
    private static final int THREADS = 4;
    private static final int RENEWALS_PER_WINDOW = 10;

    private LeaseHoarder() {}

    public static void main(String[] args) {
        WorkerLeaseSource source = RedisIds.workers(args[0]);
        int workers = Integer.parseInt(args[2]);
        Duration window = Duration.parse(args[4]);
        int each = Integer.parseInt(args[3]) / THREADS;
        IntStream.range(0, THREADS)
                .mapToObj(i -> new Thread(() -> hoard(source, args[1], workers, each, window), "hoarder-" + i))
                .forEach(Thread::start);
    }

    private static void hoard(WorkerLeaseSource source, String tag, int workers, int count, Duration window) {
        @Nullable WorkerLease[] leases = new WorkerLease[count];
        while (true) {
            for (int i = 0; i < count; i++) {
                WorkerLease lease = leases[i];
                try {
                    if (lease == null) {
                        leases[i] = source.acquire(tag, workers, window);
                    } else {
                        lease.renew();
                    }
                } catch (IdUnavailableException lostOrNoneLeft) {
                    leases[i] = null;
                }
            }
            LockSupport.parkNanos(window.dividedBy(RENEWALS_PER_WINDOW).toNanos());
        }
    }
}
