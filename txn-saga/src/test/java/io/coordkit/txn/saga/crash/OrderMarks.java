package io.coordkit.txn.saga.crash;

import io.coordkit.testkit.Patiently;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * What has happened to the orders of one round, as files that all processes see. A victim also stops its threads here, so
 * that one kill hits many orders, each at another commit. Thread-safe.
 */
final class OrderMarks implements WatchedCommits.Watcher {
    static final String RESERVING = "reserving";
    static final String SENT = "sent";

    private final Path folder;
    private final String victim;
    private final Map<String, Integer> commits = new ConcurrentHashMap<>();
    final List<PaidOrder> orders;

    /** @param victim {@code engine} or {@code sender}; empty in a process that never stops */
    OrderMarks(Path folder, long seed, int round, String victim) {
        this.folder = folder;
        this.victim = victim;
        this.orders = PaidOrder.of(seed, round);
    }

    /** @param arguments of a child process: the URL of the database, the folder, the seed and the round */
    static OrderMarks of(String victim, String[] arguments) {
        return new OrderMarks(
                Path.of(arguments[1]), Long.parseLong(arguments[2]), Integer.parseInt(arguments[3]), victim);
    }

    PaidOrder order(String id) {
        return orders.stream()
                .filter(order -> order.id().equals(id))
                .findFirst()
                .orElseThrow();
    }

    void set(PaidOrder order, String mark) throws IOException {
        Files.writeString(file(order, mark), "");
    }

    boolean has(PaidOrder order, String mark) {
        return file(order, mark).toFile().exists();
    }

    void await(PaidOrder order, String mark) {
        Patiently.await(order.id() + " is " + mark, SignalCrashTest.MAX_WAIT, () -> has(order, mark));
    }

    private Path file(PaidOrder order, String mark) {
        return folder.resolve(order.id().replace('/', '_') + "." + mark);
    }

    @Override
    public <T extends @Nullable Object> T commit(String saga, Callable<T> commit) throws Exception {
        String point = victim + "." + commits.merge(saga, 1, Integer::sum);
        stopAt(order(saga), point + ".before");
        T result = commit.call();
        stopAt(order(saga), point + ".after");
        return result;
    }

    /** The mark of a stop is the name of the victim. */
    private void stopAt(PaidOrder order, String point) throws IOException {
        if (order.stop().equals(point)) {
            set(order, victim);
            new CompletableFuture<Void>().join();
        }
    }
}
