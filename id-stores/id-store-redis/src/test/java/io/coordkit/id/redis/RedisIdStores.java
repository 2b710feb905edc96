package io.coordkit.id.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.config.Settings;
import io.coordkit.id.IdRange;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.WorkerLease;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.internal.IdStores;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.RedisServer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/** A store of ranges and a store of worker IDs, opened by the same URI and with the same settings. */
final class RedisIdStores implements AutoCloseable {
    static final String TAG = "order";
    static final String WORKERS = "ck:ids:{" + TAG + "}:w";

    private static final Duration MAX_WAIT = Duration.ofSeconds(60);

    private final RangeAllocator ranges;
    private final WorkerLeaseSource workers;
    private final WorkerLease lease;
    private long issuedUpTo;

    RedisIdStores(String uri, Map<String, String> connection) {
        Map<String, String> forRanges = new HashMap<>(connection);
        forRanges.put("floor", "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0");
        Map<String, String> forWorkers = new HashMap<>();
        connection.forEach((key, value) -> forWorkers.put("worker-" + key, value));
        Settings rangeSettings = new Settings("", forRanges);
        Settings workerSettings = new Settings("", forWorkers);
        ranges = Patiently.open(() -> IdStores.alone().ranges(uri, rangeSettings));
        workers = Patiently.open(() -> IdStores.alone().workers(uri, workerSettings));
        rangeSettings.refuseUnread();
        workerSettings.refuseUnread();
        lease = workers.acquire(TAG, 1, Duration.ofMinutes(10));
    }

    /** Waits until this server has issued a range above all earlier ones, and has renewed the worker ID. */
    void awaitUseOf(RedisServer primary) {
        Patiently.await("ids come from " + primary, MAX_WAIT, () -> {
            try {
                IdRange range = ranges.allocate(TAG, 10);
                assertThat(range.from()).isGreaterThanOrEqualTo(issuedUpTo);
                issuedUpTo = range.to();
                return primary.command("HGET", "ck:ids:{" + TAG + "}:r", "of").startsWith(primary.info("run_id"));
            } catch (IdUnavailableException notYet) {
                return false;
            }
        });
        String before = workerAt(primary);
        Patiently.await(primary + " renews the worker number", MAX_WAIT, () -> {
            try {
                lease.renew();
            } catch (IdUnavailableException notYet) {
                return false;
            }
            return !workerAt(primary).equals(before);
        });
    }

    /** The record of the worker ID on this server. */
    static String workerAt(RedisServer server) {
        return server.command("HGET", WORKERS, "0");
    }

    /** Whether a call fails at this moment. */
    boolean fails() {
        try {
            lease.renew();
            return false;
        } catch (IdUnavailableException e) {
            return true;
        }
    }

    @Override
    public void close() {
        ranges.close();
        workers.close();
    }
}
