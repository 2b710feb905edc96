package io.coordkit.samples.order.events;

import io.coordkit.observe.CoordEvent;
import io.coordkit.observe.CoordObserver;
import io.coordkit.samples.proto.BranchState;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Follows the transactions of all orders and tells the watchers about each change.
 *
 * <p>The coordinator reports the beginning, the decision and the end of each transaction, see {@link #on}. The calls to
 * single participants are seen by {@link #watched}.
 *
 * <p>One thread owns the state of the running orders and all watchers. So no locks are needed, and each watcher gets
 * the changes in their order. The coordinator never waits for this thread. Thread-safe.
 */
public final class OrderFeed implements CoordObserver, AutoCloseable {
    private static final Duration ROUND = Duration.ofSeconds(2);
    /**
     * The end of a transaction is not reported here if another process completes it. So an order without changes for
     * this long is forgotten. If its transaction continues here, the next decision is followed again.
     */
    private static final Duration FORGOTTEN_AFTER = Duration.ofMinutes(5);

    /** While nobody watches, the changes of this long are carried out together, which saves changes between threads. */
    private static final Duration UNWATCHED = Duration.ofMillis(100);

    private final String gidPrefix;
    private final InstantSource clock;
    private final ScheduledExecutorService thread;
    private final Map<String, OrderProgress> running = new HashMap<>();
    private final Set<Watcher> watchers = new LinkedHashSet<>();
    /** The reported changes that {@link #follow} has not carried out. */
    private final Queue<Runnable> changes = new ConcurrentLinkedQueue<>();
    /** Whether {@link #follow} will run after the latest change. */
    private final AtomicBoolean willFollow = new AtomicBoolean();
    /** Whether anybody watches. Only the thread of this feed writes it. */
    private volatile boolean isWatched;

    /** @param gidPrefix the text before the order number in the ID of an order's transaction */
    public OrderFeed(String gidPrefix, InstantSource clock) {
        this.gidPrefix = gidPrefix;
        this.clock = clock;
        thread = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread made = new Thread(task, "order-events");
            made.setDaemon(true);
            return made;
        });
        var _ = thread.scheduleWithFixedDelay(this::round, ROUND.toMillis(), ROUND.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void round() {
        long old = clock.millis() - FORGOTTEN_AFTER.toMillis();
        running.values().removeIf(order -> order.changedAt() < old);
        List.copyOf(watchers).forEach(Watcher::readStored);
    }

    @Override
    public void on(CoordEvent event) {
        if (event instanceof CoordEvent.TxnBegan began) {
            change(began.gid(), true, order -> {});
        } else if (event instanceof CoordEvent.TxnDecided decided) {
            change(decided.gid(), true, order -> order.decided(decided.committed()));
        } else if (event instanceof CoordEvent.TxnFinished finished) {
            change(finished.gid(), false, OrderProgress::finish);
        }
    }

    /** Returns an endpoint for the same participant that reports its calls to this feed. */
    public BranchEndpoint watched(BranchEndpoint participant) {
        return new WatchedBranch(participant, this);
    }

    /** Returns the observer for TCC transactions, which also follows this service's own participant. */
    public CoordObserver withOwnBranch() {
        return new OwnBranch(this);
    }

    void calls(BranchCall call) {
        BranchState state = switch (call.operation()) {
            case TRY, CAN_COMMIT -> BranchState.TRYING;
            case PRE_COMMIT -> BranchState.TRIED;
            case CONFIRM -> BranchState.CONFIRMING;
            case CANCEL -> BranchState.CANCELLING;
        };
        change(call.gid(), false, order -> order.called(call.participant(), state));
    }

    void answered(BranchCall call, BranchReply reply) {
        BranchState done = after(call.operation());
        // A participant that refuses has reserved nothing.
        BranchState state =
                done == BranchState.TRIED && reply instanceof BranchReply.Refused ? BranchState.BRANCH_CANCELLED : done;
        change(call.gid(), false, order -> order.answered(call.participant(), state));
    }

    /** The state of a branch after a successful call. */
    static BranchState after(Operation operation) {
        return switch (operation) {
            case TRY, CAN_COMMIT, PRE_COMMIT -> BranchState.TRIED;
            case CONFIRM -> BranchState.CONFIRMED;
            case CANCEL -> BranchState.BRANCH_CANCELLED;
        };
    }

    void failed(BranchCall call) {
        change(call.gid(), false, order -> order.failed(call.participant()));
    }

    /** @param begins whether an order that is not known yet is followed from now on */
    void change(String gid, boolean begins, Consumer<OrderProgress> change) {
        if (!gid.startsWith(gidPrefix)) {
            return;
        }
        long now = clock.millis();
        changes.add(() -> {
            OrderProgress order = begins
                    ? running.computeIfAbsent(gid, id -> new OrderProgress(id.substring(gidPrefix.length()), id))
                    : running.get(gid);
            if (order == null) {
                return;
            }
            change.accept(order);
            order.changed(now);
            if (order.isFinished()) {
                running.remove(gid);
            }
            for (Watcher watcher : List.copyOf(watchers)) {
                watcher.changed(order, now);
            }
        });
        if (!willFollow.getAndSet(true)) {
            Duration delay = isWatched ? Duration.ZERO : UNWATCHED;
            submit(() -> {
                var _ = thread.schedule(this::follow, delay.toMillis(), TimeUnit.MILLISECONDS);
            });
        }
    }

    /** Carries out all changes that were reported so far. */
    private void follow() {
        willFollow.set(false);
        for (Runnable change = changes.poll(); change != null; change = changes.poll()) {
            change.run();
        }
    }

    /**
     * Runs a task on the thread of this feed, after all changes that were reported before. After {@link #close}, the
     * task is left out.
     */
    void execute(Runnable task) {
        submit(() -> thread.execute(() -> {
            follow();
            task.run();
        }));
    }

    private static void submit(Runnable submission) {
        try {
            submission.run();
        } catch (RejectedExecutionException e) {
            // The service is ending, and has told all watchers.
        }
    }

    /** The running transaction of an order. Call this on the thread of this feed. */
    Optional<OrderProgress> running(String orderNo) {
        return Optional.ofNullable(running.get(gidPrefix + orderNo));
    }

    /** Tells the watcher about later changes. Call this on the thread of this feed. */
    void add(Watcher watcher) {
        watchers.add(watcher);
        isWatched = true;
    }

    /** Call this on the thread of this feed. */
    void remove(Watcher watcher) {
        watchers.remove(watcher);
        isWatched = !watchers.isEmpty();
    }

    /** Ends the calls of all watchers. */
    void endWatchers() {
        execute(() -> new ArrayList<>(watchers).forEach(Watcher::serviceEnds));
    }

    long now() {
        return clock.millis();
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
