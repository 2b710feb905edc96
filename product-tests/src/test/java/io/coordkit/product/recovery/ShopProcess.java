package io.coordkit.product.recovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.product.recovery.WholeShop.Call;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TestSize;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Runs a {@link WholeShop} under steady load. It reads commands, and prints a line for each call. */
final class ShopProcess {
    /** At full size, sales queue for about 2 s. That is more than they may wait during an overload. */
    private static final int SELLERS = TestSize.of(8, 12);

    /** Three reserved connections, and the one that listens for notifications. */
    private static final int KEPT = 4;

    private static final int BURST = 100;
    private static final String CALLER = "caller";

    enum Command {
        LOAD,
        BURST,
        FILL_POOL,
        FAIL,
        MEND,
        /** Ends the load, and waits until the Coordkit instance is idle. */
        DRAIN,
        CLOSE
    }

    private final HikariDataSource pool = new HikariDataSource();
    private final ExecutorService callers = Executors.newCachedThreadPool(task -> new Thread(task, CALLER));
    private final ScheduledExecutorService load =
            Executors.newScheduledThreadPool(2 * SELLERS, task -> new Thread(task, CALLER));
    private final WholeShop shop;
    private CompletableFuture<Boolean> mended = new CompletableFuture<>();

    private ShopProcess(String jdbcUrl, String store, URI self, URI other) {
        pool.setJdbcUrl(jdbcUrl);
        shop = new WholeShop(pool, jdbcUrl, store, self, other);
    }

    public static void main(String[] args) {
        try (BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
            ShopProcess process = new ShopProcess(args[0], args[1], URI.create(args[2]), URI.create(args[3]));
            Coordkit kit = process.shop.open();
            System.out.println("ready");
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                process.run(Command.valueOf(line), kit);
                System.out.println("done " + line);
            }
        } catch (Exception | AssertionError e) { // the test shows this output
            e.printStackTrace(System.out);
        } finally {
            Runtime.getRuntime().halt(0);
        }
    }

    private void run(Command command, Coordkit kit) throws InterruptedException {
        switch (command) {
            case LOAD -> startLoad();
            case BURST -> IntStream.range(0, BURST).forEach(i -> callEachKind("burst"));
            case FILL_POOL -> {
                CompletableFuture<Boolean> end = mended;
                IntStream.range(0, pool.getMaximumPoolSize()).forEach(i -> callers.execute(() -> holdConnection(end)));
            }
            case FAIL -> shop.letParticipantsFail(true);
            case MEND -> {
                shop.letParticipantsFail(false);
                mended.complete(true);
                mended = new CompletableFuture<>();
            }
            case DRAIN -> {
                load.shutdown();
                load.awaitTermination(1, TimeUnit.MINUTES);
                kit.awaitIdle(Duration.ofMinutes(3));
                Patiently.await(
                        "the pool has its connections back",
                        Duration.ofMinutes(1),
                        () -> pool.getHikariPoolMXBean().getActiveConnections() <= KEPT);
            }
            case CLOSE -> {
                load.shutdown();
                kit.close();
            }
        }
    }

    private void startLoad() {
        for (Call call : Call.values()) {
            boolean isSale = call == Call.SALE;
            for (int worker = 0; worker < (isSale ? SELLERS : 1); worker++) {
                var _ = load.scheduleWithFixedDelay(
                        () -> make(call, "worker"), worker * 250L, isSale ? 100 : 2_000, TimeUnit.MILLISECONDS);
            }
        }
        var unusedRate = load.scheduleAtFixedRate(() -> callEachKind("rate"), 0, 2, TimeUnit.SECONDS);
        var unusedLevels = load.scheduleWithFixedDelay(this::printThreads, 0, 500, TimeUnit.MILLISECONDS);
    }

    private void callEachKind(String source) {
        for (Call call : Call.values()) {
            callers.execute(() -> make(call, source));
        }
    }

    private void make(Call call, String source) {
        try {
            shop.make(call);
            System.out.println("ok " + source + " " + call);
        } catch (SQLException | RuntimeException e) {
            System.out.println("failed " + source + " " + call + ": " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void holdConnection(CompletableFuture<Boolean> end) {
        try {
            Connection held = pool.getConnection();
            end.join();
            held.close();
        } catch (SQLException e) {
            System.out.println("The pool has no further connection: " + e);
        }
    }

    private void printThreads() {
        Thread[] threads = new Thread[2 * Thread.activeCount()];
        var names = Arrays.stream(threads, 0, Thread.enumerate(threads))
                .map(thread -> thread.getName().replaceAll("[-#]?\\d+", ""))
                .filter(name -> !name.equals(CALLER))
                .toList();
        System.out.println("threads " + names.size() + " "
                + names.stream().collect(Collectors.groupingBy(name -> name, TreeMap::new, Collectors.counting())));
    }
}
