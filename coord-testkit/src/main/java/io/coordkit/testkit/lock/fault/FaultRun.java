package io.coordkit.testkit.lock.fault;

import io.coordkit.testkit.Crowd;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.TooLate;
import io.coordkit.testkit.lock.fault.GuardedResource.Order;
import io.coordkit.testkit.server.TcpProxy;
import io.coordkit.testkit.server.TestServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The test of one fault. Several processes compete for one lock, on a store that no other test uses. A
 * {@link LockFault} calls the methods of this class to disturb the processes and the servers. Each process reaches each
 * server through a proxy of its own, called a link.
 *
 * <p>Not thread-safe; only the test's thread may use it.
 */
public final class FaultRun implements AutoCloseable {
    private static final int WORKERS = 3;
    private static final int SETTLED = 5;
    private static final int LENIENT_TTLS = 10;
    private static final Duration MAX_WAIT = Duration.ofMinutes(2);

    private final FaultStore store;
    private final WorkerProcesses processes;
    private final Duration ttl;
    private final boolean tokensSurviveDataLoss;
    private final int connectionsBefore;
    private final GuardedResource resource;
    private final List<Worker> workers = new ArrayList<>();

    /** One of the processes that compete for the lock. */
    public static final class Worker {
        private final int number;
        private final WorkerProcess process;
        private final List<TcpProxy> links;
        private boolean killed;

        private Worker(int number, WorkerProcess process, List<TcpProxy> links) {
            this.number = number;
            this.process = process;
            this.links = links;
        }

        /** The proxies between this process and the servers, in the order of the servers. */
        public List<TcpProxy> links() {
            return links;
        }

        /** Suspends the process (SIGSTOP). */
        public void pause() {
            process.pause();
        }

        /** Resumes the process. */
        public void resume() {
            process.resume();
        }

        /** Kills the process. */
        public void kill() {
            killed = true;
            process.kill();
        }
    }

    /** Starts the processes that compete for the lock. The caller closes the store. */
    FaultRun(
            FaultStore store,
            WorkerProcesses processes,
            Duration ttl,
            String settings,
            GuardedResource resource,
            boolean tokensSurviveDataLoss) {
        this.store = store;
        this.processes = processes;
        this.ttl = ttl;
        this.tokensSurviveDataLoss = tokensSurviveDataLoss;
        this.resource = resource;
        this.connectionsBefore = store.connections().size();
        try {
            for (int number = 1; number <= WORKERS; number++) {
                workers.add(begin(number, settings));
            }
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private Worker begin(int number, String settings) {
        List<TcpProxy> links = store.servers().stream()
                .map(server -> TcpProxy.to(server.port()))
                .toList();
        WorkerProcess process = processes.begin(
                store.address(links.stream().map(TcpProxy::address).toList()) + settings,
                ttl.toString(),
                "fault",
                Integer.toString(resource.port()),
                Integer.toString(number));
        return new Worker(number, process, links);
    }

    /** The store on which the processes compete for the lock. */
    public FaultStore store() {
        return store;
    }

    /** The servers of the store. */
    public List<? extends TestServer> servers() {
        return store.servers();
    }

    /** The server that leads the others. A single server is its own leader. */
    public TestServer leader() {
        return store.leader();
    }

    /** The processes that compete for the lock. */
    public List<Worker> workers() {
        return workers;
    }

    /** The TTL of the lock clients in the processes. */
    public Duration ttl() {
        return ttl;
    }

    /** Waits for the given number of TTLs. */
    public void waitTtls(double count) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep((long) (ttl.toMillis() * count));
    }

    /**
     * Waits until a process has acquired the lock, and returns this process. Until {@link #letHolderGo}, it keeps the
     * lock and continues to write, without checking whether it still has the lock.
     */
    public Worker keepHolder() throws InterruptedException {
        return keep(Order.STAY);
    }

    /**
     * Waits until a process has acquired the lock, and returns this process. Until {@link #letHolderGo}, it keeps the
     * lock, and writes as long as its lock client reports the lock as held.
     */
    public Worker watchHolder() throws InterruptedException {
        return keep(Order.WATCH);
    }

    private Worker keep(Order order) throws InterruptedException {
        resource.keepNext(order);
        await("a process keeps the lock", () -> resource.kept().isPresent());
        return workers.get(resource.kept().orElseThrow() - 1);
    }

    /** Lets the process from {@link #keepHolder} or {@link #watchHolder} release the lock. */
    public void letHolderGo() {
        resource.letGo();
    }

    /** Whether a process has acquired the lock since the given moment, by {@link System#nanoTime}. */
    public boolean hasEntryAfter(long moment) {
        return resource.history().firstEntryAfter(moment).isPresent();
    }

    /** Waits until a process has acquired the lock after the given moment, by {@link System#nanoTime}. */
    public void awaitEntryAfter(long moment) throws InterruptedException {
        await("a process acquires the lock after the fault", () -> hasEntryAfter(moment));
    }

    /** Waits until the resource has rejected a write, but at most for one TTL. */
    public void awaitRefusalOrTtl() throws InterruptedException {
        long refused = resource.history().refused();
        becomesTrue(() -> resource.history().refused() > refused, ttl);
    }

    /**
     * Raises the era of the resource's fence, so that the fence accepts lower tokens from new holders. An operator
     * would do this after the store has lost its data. Does nothing if fencing tokens rise even after such a loss.
     */
    public void raiseEraIfNeeded() {
        if (!tokensSurviveDataLoss) {
            resource.raiseEra();
        }
    }

    /**
     * Sets the wall clocks of the first {@code count} servers ahead of the machine's clock, or behind it if
     * {@code ahead} is negative.
     */
    public void setClocks(int count, Duration ahead) {
        if (store.clocks().isEmpty()) {
            throw new IllegalStateException("The servers use the machine's clock, which tests must not set");
        }
        store.clocks().stream().limit(count).forEach(clock -> clock.set(ahead));
    }

    /** Restarts the given servers at the same time, with their data. */
    public void restart(List<? extends TestServer> some) throws Exception {
        together(some, TestServer::restart);
    }

    /** Restarts the given servers at the same time, without their data. */
    public void restartEmpty(List<? extends TestServer> some) throws Exception {
        together(some, TestServer::restartEmpty);
    }

    private static void together(List<? extends TestServer> some, Consumer<TestServer> act) throws Exception {
        List<Callable<String>> tasks = some.stream()
                .map(server -> (Callable<String>) () -> {
                    act.accept(server);
                    return server.address();
                })
                .toList();
        Crowd.run(tasks);
    }

    /** Waits until every process has acquired the lock several times. */
    void settle() throws InterruptedException {
        await(
                "every process has acquired the lock " + SETTLED + " times",
                () -> workers.stream().allMatch(worker -> entriesOf(worker, Long.MIN_VALUE) >= SETTLED));
    }

    /**
     * Waits until each process that is still alive has acquired the lock after the given moment. Returns false if this
     * takes longer than {@code atMost}.
     */
    boolean allEnterAfter(long moment, Duration atMost) throws InterruptedException {
        return becomesTrue(
                () -> workers.stream()
                        .filter(worker -> worker.process.isAlive())
                        .allMatch(worker -> entriesOf(worker, moment) > 0),
                atMost);
    }

    private long entriesOf(Worker worker, long since) {
        return resource.history().entriesOf(worker.number, since);
    }

    ResourceHistory history() {
        return resource.history();
    }

    /**
     * Ends the processes, and waits until their locks and connections are gone from the servers. Returns what is left
     * after the maximum wait, and the processes that did not end without an error.
     */
    List<String> leftAfterEnd() throws InterruptedException {
        resource.close();
        List<String> left = new ArrayList<>();
        for (Worker worker : workers) {
            OptionalInt ended = worker.process.awaitEnd(MAX_WAIT);
            if (ended.isEmpty()) {
                left.add("process " + worker.number + " does not end");
            } else if (ended.getAsInt() != 0 && !worker.killed) {
                left.add("process " + worker.number + " ended with status " + ended.getAsInt()
                        + "; the errors above show the reason");
            }
        }
        workers.forEach(worker -> worker.links.forEach(TcpProxy::close));
        if (!becomesTrue(() -> onServers().isEmpty(), ttl.multipliedBy(LENIENT_TTLS))) {
            left.addAll(onServers());
        }
        return left;
    }

    private List<String> onServers() {
        List<String> left = new ArrayList<>(store.residue());
        List<String> connections = store.connections();
        if (connections.size() > connectionsBefore) { // members of a cluster may have connections to each other
            left.add(connections.size() - connectionsBefore + " more connections: " + connections);
        }
        return left;
    }

    private void await(String what, BooleanSupplier condition) throws InterruptedException {
        if (!becomesTrue(condition, MAX_WAIT)) {
            throw new TooLate("Not within " + MAX_WAIT + ": " + what + "; " + resource.history(), null);
        }
    }

    private static boolean becomesTrue(BooleanSupplier condition, Duration atMost) throws InterruptedException {
        long began = System.nanoTime();
        boolean is = condition.getAsBoolean();
        while (!is && System.nanoTime() - began < atMost.toNanos()) {
            Patiently.pause(began);
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            is = condition.getAsBoolean();
        }
        return is;
    }

    @Override
    public void close() {
        resource.close();
        workers.forEach(worker -> {
            processes.release(worker.process);
            worker.links.forEach(TcpProxy::close);
        });
    }
}
