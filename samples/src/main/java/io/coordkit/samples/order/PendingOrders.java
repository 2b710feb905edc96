package io.coordkit.samples.order;

import io.coordkit.CoordException;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockException;
import io.coordkit.lock.Mutex;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jdbi.v3.core.JdbiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resumes the orders that a crash left PENDING, once at the start of the service. Either their transactions never
 * began, or they were aborted before the order service did its own part.
 *
 * <p>A lock keeps several processes from resuming the same orders. It only saves work: the transaction ID already
 * ensures that each order is placed once.
 */
final class PendingOrders implements AutoCloseable {
    static final String LOCK = "orders:resume";

    private static final Logger log = LoggerFactory.getLogger(PendingOrders.class);
    private static final Duration LOCK_WAIT = Duration.ofSeconds(10);
    private final Mutex lock;
    private final OrderPlacer placer;
    private final Thread thread;

    private PendingOrders(Mutex lock, OrderPlacer placer, List<String> pending) {
        this.lock = lock;
        this.placer = placer;
        thread = new Thread(() -> run(pending), "pending-orders");
        thread.setDaemon(true);
    }

    /** Starts to resume the given orders in the background. */
    static PendingOrders resume(Mutex lock, OrderPlacer placer, List<String> pending) {
        PendingOrders orders = new PendingOrders(lock, placer, pending);
        if (!pending.isEmpty()) {
            log.info("An earlier run left {} orders pending. They are resumed now", pending.size());
            orders.thread.start();
        }
        return orders;
    }

    private void run(List<String> pending) {
        try {
            Optional<Hold> hold = locked();
            try {
                for (String orderNo : pending) {
                    resume(orderNo);
                }
            } finally {
                hold.ifPresent(Hold::close);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void resume(String orderNo) throws InterruptedException {
        try {
            OrderRow order = placer.resume(orderNo);
            log.info("gid={} resumed: {}", order.gid(), order.state());
        } catch (CoordException | JdbiException e) {
            log.warn("Order {} stays pending. Submit it again or restart the service", orderNo, e);
        }
    }

    private Optional<Hold> locked() throws InterruptedException {
        try {
            return lock.tryAcquire(LOCK_WAIT);
        } catch (LockException e) {
            log.warn("The lock for pending orders is unavailable. They are resumed without it, which is safe", e);
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
