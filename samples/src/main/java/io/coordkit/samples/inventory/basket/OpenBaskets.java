package io.coordkit.samples.inventory.basket;

import io.coordkit.samples.proto.BasketReply;
import io.coordkit.samples.proto.BasketRequest;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jdbi.v3.core.JdbiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open baskets of this process. A thread extends their time in the database. The same thread gives back the units
 * of baskets whose service has died. Thread-safe.
 */
public final class OpenBaskets implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(OpenBaskets.class);
    private static final Duration ROUND = Duration.ofSeconds(10);
    private static final Duration MAX_END = Duration.ofSeconds(5);

    private final Baskets baskets;
    private final Set<BasketCall> calls = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService thread;

    private OpenBaskets(Baskets baskets) {
        this.baskets = baskets;
        thread = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread made = new Thread(task, "baskets");
            made.setDaemon(true);
            return made;
        });
    }

    /** Gives back the baskets of services that have died, now and then every 10 s. */
    public static OpenBaskets in(Baskets baskets) {
        OpenBaskets open = new OpenBaskets(baskets);
        var _ = open.thread.scheduleWithFixedDelay(open::round, 0, ROUND.toMillis(), TimeUnit.MILLISECONDS);
        return open;
    }

    private void round() {
        try {
            baskets.extend(calls.stream().map(BasketCall::id).toList());
            baskets.giveBackExpired();
        } catch (JdbiException e) {
            log.warn("Baskets could not be extended or given back. This is tried again in {}", ROUND, e);
        }
    }

    /** Opens a basket for a call. */
    public StreamObserver<BasketRequest> open(StreamObserver<BasketReply> answer) {
        BasketCall call = new BasketCall(baskets, this, (ServerCallStreamObserver<BasketReply>) answer);
        calls.add(call);
        return call;
    }

    /** The units in all baskets, also in those of other processes, by SKU. */
    public Map<String, Long> units() {
        return baskets.sums();
    }

    void remove(BasketCall call) {
        calls.remove(call);
    }

    /** Ends all calls, and gives back their units. If the database is slow, some units are free a minute later. */
    public void endCalls() {
        long began = System.nanoTime();
        for (BasketCall call : calls) {
            if (System.nanoTime() - began > MAX_END.toNanos()) {
                log.warn("The database is slow. The units of {} baskets are free in a minute", calls.size());
                return;
            }
            call.serviceEnds();
        }
    }

    /** Waits for a running change, because an interrupt could close the files of an embedded database. */
    @Override
    public void close() {
        thread.shutdown();
        try {
            if (!thread.awaitTermination(ROUND.toMillis(), TimeUnit.MILLISECONDS)) {
                log.warn("The baskets are still being written to the database");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
