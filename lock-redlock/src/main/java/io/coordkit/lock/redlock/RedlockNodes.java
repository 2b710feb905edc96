package io.coordkit.lock.redlock;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.redis.internal.ChannelRights;
import io.coordkit.redis.internal.RedisConnection;
import io.coordkit.redis.internal.RedisFailure;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The independent Redis servers that vote for locks. Their number is odd. Thread-safe. */
final class RedlockNodes implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RedlockNodes.class);
    private static final int MIN_NODES = 3;
    private static final Duration START_LIMIT = Duration.ofSeconds(5);
    private static final Duration SLOW_START_LIMIT = Duration.ofMinutes(1);
    private static final long MANY_CLASSES = 20; // after the first connection, hardly any classes are loaded
    private static final Duration IDLE = Duration.ofSeconds(1); // threads are seldom needed after connecting

    private final List<RedlockNode> nodes = new ArrayList<>();
    private final ExecutorService connectors;
    private final boolean owned;

    /**
     * Describes how to reach a node.
     *
     * @param label the node's name in messages
     * @param connect opens a connection; blocks
     * @param probe tests the server with a plain socket, and returns what is wrong with it; blocks for some seconds at
     *     most
     * @param isChecked false for an operator's tool, because the check of a server writes the marker of the node
     */
    record Access(
            String label, Supplier<RedisConnection> connect, Supplier<Optional<String>> probe, boolean isChecked) {
        Access(String label, Supplier<RedisConnection> connect, Supplier<Optional<String>> probe) {
            this(label, connect, probe, true);
        }
    }

    private RedlockNodes(List<Access> accesses, RedlockOptions options, LongSupplier ticker, boolean owned) {
        this.owned = owned;
        this.connectors = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                IDLE.toNanos(),
                TimeUnit.NANOSECONDS,
                new SynchronousQueue<>(),
                Threads.ofOpener().factory("coordkit-redlock-connect"));
        NodeScripts scripts = NodeScripts.load();
        List<String> rules = List.of(Long.toString(options.maxTtl().toMillis()), Integer.toString(accesses.size()));
        ChannelRights rights = new ChannelRights(RedlockKeys.ALL);
        NodeCheck check = new NodeCheck(scripts.inspect(), rules, START_LIMIT);
        for (Access access : accesses) {
            nodes.add(new RedlockNode(
                    access.label(),
                    new NodeConnection(
                            access.connect(),
                            access.isChecked() ? client -> check.require(access.label(), client) : client -> {},
                            owned ? RedisConnection::close : client -> {},
                            connectors,
                            ticker),
                    scripts,
                    rules,
                    rights));
        }
    }

    /**
     * Connects to all nodes in parallel. Returns when all nodes have answered. If a quorum has answered, waits only a
     * short time for the others.
     *
     * @param owned whether to close the connections when this object is closed
     * @throws ConfigurationException if the number of nodes is even or less than three, or if a node cannot be used.
     *     The message names the node and the reason
     * @throws BackendUnreachableException if no quorum has answered. The message names the nodes that did not answer
     */
    static RedlockNodes open(List<Access> accesses, RedlockOptions options, LongSupplier ticker, boolean owned) {
        return open(
                accesses, options, ticker, ManagementFactory.getClassLoadingMXBean()::getTotalLoadedClassCount, owned);
    }

    static RedlockNodes open(
            List<Access> accesses,
            RedlockOptions options,
            LongSupplier ticker,
            LongSupplier loadedClasses,
            boolean owned) {
        if (accesses.size() < MIN_NODES || accesses.size() % 2 == 0) {
            throw new ConfigurationException("Redlock needs an odd number of independent nodes, " + MIN_NODES
                    + " or more, was given " + accesses.size()
                    + (accesses.size() < MIN_NODES ? "" : ". With one node less, as many nodes may fail"));
        }
        Set<String> labels = new HashSet<>();
        for (Access access : accesses) {
            if (!labels.add(access.label())) {
                throw new ConfigurationException("Redlock node " + access.label() + " is named twice");
            }
        }
        RedlockNodes opened = new RedlockNodes(accesses, options, ticker, owned);
        try {
            opened.awaitMajority(accesses, options.nodeTimeout(), ticker, loadedClasses);
            return opened;
        } catch (RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    /**
     * Waits until a quorum of the nodes is connected. The normal timeout is long enough for the servers. But when
     * the JVM starts on a busy machine, it may need longer to load the classes for the first connection. So the wait
     * continues if two conditions hold: classes were loaded during the wait, and enough of the missing nodes answer on
     * a plain socket.
     */
    private void awaitMajority(
            List<Access> accesses, Duration extraWait, LongSupplier ticker, LongSupplier loadedClasses) {
        long begun = ticker.getAsLong();
        long since = begun;
        long before = loadedClasses.getAsLong();
        Map<Integer, String> missing = awaitNodes(extraWait);
        while (missing.size() > nodes.size() / 2
                && missing.size() - probeSilent(accesses, missing) <= nodes.size() / 2
                && ticker.getAsLong() - begun < SLOW_START_LIMIT.toNanos()) {
            long now = ticker.getAsLong();
            if (now - since >= START_LIMIT.toNanos()) { // in a shorter time, the number of classes says little
                long loaded = loadedClasses.getAsLong();
                if (loaded - before < MANY_CLASSES) {
                    break;
                }
                since = now;
                before = loaded;
            }
            log.info("The Redlock nodes answer, but this process is still loading the classes that it needs to connect."
                    + " Waiting longer");
            missing = awaitNodes(extraWait);
        }
        List<String> reasons = new ArrayList<>();
        missing.forEach((number, reason) -> reasons.add(nodes.get(number) + ": " + reason));
        if (missing.size() > nodes.size() / 2) {
            throw new BackendUnreachableException(
                    "Redlock has no majority: " + missing.size() + " of " + nodes.size() + " nodes did not answer: "
                            + String.join("; ", reasons),
                    null);
        }
        if (!missing.isEmpty()) {
            log.warn(
                    "Redlock starts with a majority of its nodes and will try again to connect to the others: {}",
                    String.join("; ", reasons));
        }
    }

    /**
     * Tests the silent nodes with a plain socket, and returns how many of them answer there. For the others, replaces
     * the reason in {@code missing}, because a client library may notice a mistake with TLS only after a long wait.
     */
    private int probeSilent(List<Access> accesses, Map<Integer, String> missing) {
        Map<Integer, CompletableFuture<Optional<String>>> probes = new TreeMap<>();
        missing.forEach((number, reason) -> {
            if (reason.equals(RedisFailure.SILENCE)) {
                probes.put(
                        number,
                        CompletableFuture.supplyAsync(accesses.get(number).probe(), connectors));
            }
        });
        probes.forEach((number, probe) -> probe.join().ifPresent(fault -> missing.put(number, fault)));
        return (int)
                probes.values().stream().filter(probe -> probe.join().isEmpty()).count();
    }

    /**
     * Waits until a quorum of the nodes is connected, then {@code extraWait} longer for the others. Returns the nodes
     * that are still not connected, each with the reason.
     */
    private Map<Integer, String> awaitNodes(Duration extraWait) {
        List<CompletableFuture<RedisConnection>> attempts =
                nodes.stream().map(node -> node.connection().attempt()).toList();
        if (doneWithin(CompletableFuture.anyOf(majority(attempts), all(attempts)), START_LIMIT)) {
            doneWithin(all(attempts), extraWait);
        }
        Map<Integer, String> missing = new TreeMap<>();
        for (int i = 0; i < attempts.size(); i++) {
            CompletableFuture<RedisConnection> attempt = attempts.get(i);
            if (!attempt.isDone()) {
                missing.put(i, RedisFailure.SILENCE);
            } else if (attempt.isCompletedExceptionally()) {
                Throwable failure = failure(attempt);
                if (failure instanceof ConfigurationException refused) {
                    throw refused;
                }
                missing.put(i, RedisFailure.reason(failure));
            }
        }
        return missing;
    }

    /** Whether the call has succeeded or failed within that time. */
    private static boolean doneWithin(CompletableFuture<?> awaited, Duration limit) {
        try {
            awaited.get(limit.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException failed) {
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BackendUnreachableException("Interrupted while connecting to Redlock nodes", e);
        }
    }

    private static CompletableFuture<Void> all(List<CompletableFuture<RedisConnection>> attempts) {
        return CompletableFuture.allOf(attempts.toArray(CompletableFuture<?>[]::new));
    }

    private static CompletableFuture<Void> majority(List<CompletableFuture<RedisConnection>> attempts) {
        CompletableFuture<Void> reached = new CompletableFuture<>();
        AtomicInteger admitted = new AtomicInteger();
        attempts.forEach(attempt -> {
            var _ = attempt.thenRun(() -> {
                if (admitted.incrementAndGet() > attempts.size() / 2) {
                    reached.complete(null);
                }
            });
        });
        return reached;
    }

    private static Throwable failure(CompletableFuture<RedisConnection> attempt) {
        try {
            attempt.join();
            throw new IllegalStateException("It has not failed");
        } catch (CompletionException e) {
            return e.getCause() == null ? e : e.getCause();
        }
    }

    List<RedlockNode> all() {
        return nodes;
    }

    /** Whether {@link #close} also closes the connections. */
    boolean areOwned() {
        return owned;
    }

    @Override
    public void close() {
        List<CompletableFuture<Void>> closings = new ArrayList<>();
        for (RedlockNode node : nodes) {
            RedisConnection client = node.connection().close();
            if (owned && client != null) {
                closings.add(CompletableFuture.runAsync(client::close, connectors));
            }
        }
        closings.forEach(CompletableFuture::join);
        connectors.shutdown();
    }
}
