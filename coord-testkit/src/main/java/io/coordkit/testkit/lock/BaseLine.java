package io.coordkit.testkit.lock;

import io.coordkit.testkit.Conformance;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * Checks that a test class leaves no threads, connections or data behind. This is rule L38 of the lock contract; see
 * {@code docs/contributors/contract.md}. A test class registers this extension as follows:
 *
 * <pre>{@code
 * @RegisterExtension
 * static final BaseLine BASE_LINE = BaseLine.ofThreads()
 *         .andStore("keys", () -> keysIn(server))
 *         .andConnections(() -> Sockets.connectedTo(server.port()));
 * }</pre>
 *
 * <p>The content of the store after the last test is compared with the content before the first test, so several
 * classes may share a store. This happens before an {@code @AfterAll} method runs, because that method may stop the
 * store. The threads of this JVM are compared before and after the whole class. Each timer has a thread, so this covers
 * timers.
 *
 * <p>Things that are left get time to disappear. For example, a lock may last until its TTL ends. If something is still
 * left then, the class fails, and the message names it. Not thread-safe; use one object for each class.
 */
public final class BaseLine implements BeforeAllCallback, BeforeEachCallback, AfterAllCallback, InvocationInterceptor {
    /** The maximum wait until everything is gone: twice the longest TTL in the contract. */
    private static final Duration MAX_WAIT = Duration.ofMinutes(2);

    private static final Duration POLL = Duration.ofMillis(50);

    /**
     * The beginnings of the names of threads that are not checked. These threads belong to the JVM, the JDK's pools or
     * the test framework. They are shared, and most do not end.
     */
    private static final Set<String> SHARED_THREADS = Set.of(
            "process reaper",
            "ForkJoinPool",
            "CompletableFutureDelayScheduler",
            "Common-Cleaner",
            "Attach Listener",
            "Keep-Alive-Timer",
            "JFR",
            "VirtualThread-",
            "Read-Poller",
            "Write-Poller",
            "Master-Poller",
            "junit-",
            "surefire-",
            "coordkit-timer", // of all clients together; a timeout may wait there after its client has closed
            "coordkit-proxy-accept", // of the proxy for a shared server outside this JVM
            "testcontainers-", // its connection to the clean-up container lasts as long as the JVM
            "ducttape-", // of Testcontainers
            "docker-java-",
            "parallel-", // of Reactor, through which Lettuce asks sentinels
            "JNA Cleaner",
            "mysql-cj-", // of JDBC drivers
            "PostgreSQL-JDBC-Cleaner",
            "Cleaner-");

    private final List<Count> store = new ArrayList<>();
    private final Set<String> shared = new HashSet<>(SHARED_THREADS);
    private final Count threads = new Count("threads", this::liveThreads, false);
    private final Duration longestWait;
    private boolean storeBegun;
    /** Stays false if all tests are skipped, for example because the server is missing. L38 then has no result. */
    private boolean hasTested;

    private BaseLine(Duration longestWait) {
        this.longestWait = longestWait;
    }

    /** Creates a check of this JVM's threads. */
    public static BaseLine ofThreads() {
        return new BaseLine(MAX_WAIT);
    }

    /** Creates a check of this JVM's threads that waits up to the given time until everything is gone. */
    public static BaseLine ofThreads(Duration longestWait) {
        return new BaseLine(longestWait);
    }

    /**
     * Ignores threads that a library starts once for the JVM and never ends.
     *
     * @param prefix the beginning of the names of these threads
     */
    public BaseLine besidesThreads(String prefix) {
        shared.add(prefix);
        return this;
    }

    /**
     * Also checks one kind of data in the store.
     *
     * @param what the name of this kind of data in failure messages, in the plural, for example {@code keys}
     * @param present lists the data that exists at the time of the call, with unique names
     */
    public BaseLine andStore(String what, Supplier<? extends Collection<String>> present) {
        store.add(new Count(what, present, false));
        return this;
    }

    /**
     * Also checks the connections to the store. Only their number is compared, because a new connection may have
     * replaced a broken one.
     *
     * @param present lists the connections that exist at the time of the call, with unique names
     */
    public BaseLine andConnections(Supplier<? extends Collection<String>> present) {
        store.add(new Count("connections", present, true));
        return this;
    }

    /**
     * The things that exist now and did not exist at the beginning, by kind, for example {@code threads}. Kinds without
     * such things are left out.
     */
    public Map<String, List<String>> left() {
        Map<String, List<String>> left = new TreeMap<>();
        Stream.concat(store.stream(), Stream.of(threads)).forEach(count -> left.put(count.what, count.left()));
        left.values().removeIf(List::isEmpty);
        return left;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        storeBegun = false; // a subclass inherits this object, and may have a store of its own
        hasTested = false;
        begin();
    }

    /**
     * Records the threads that exist now, for the comparison at the end. JUnit calls this itself, so only code without
     * a test framework needs it.
     */
    public void begin() {
        threads.begin();
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        if (!storeBegun) {
            store.forEach(Count::begin);
            storeBegun = true;
        }
        hasTested = true;
    }

    @Override
    public void interceptAfterAllMethod(
            Invocation<Void> method, ReflectiveInvocationContext<Method> of, ExtensionContext context)
            throws Throwable {
        AssertionError failure = null;
        try {
            requireStoreBack();
        } catch (AssertionError e) {
            failure = e;
            Conformance.checked(context.getRequiredTestClass(), "L38", false);
        }
        method.proceed();
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public void afterAll(ExtensionContext context) throws InterruptedException {
        try {
            requireStoreBack();
            requireThreadsBack();
            if (hasTested) {
                Conformance.checked(context.getRequiredTestClass(), "L38", true);
            }
        } catch (AssertionError e) {
            Conformance.checked(context.getRequiredTestClass(), "L38", false);
            throw e;
        }
    }

    /** Waits until the store has no additional data or connections. Only the first call for each class checks this. */
    private void requireStoreBack() throws InterruptedException {
        if (storeBegun) {
            storeBegun = false;
            require(store);
        }
    }

    /**
     * Waits until all threads that started after {@link #begin} have ended.
     *
     * @throws AssertionError if some do not end in time; the message names them
     */
    public void requireThreadsBack() throws InterruptedException {
        require(List.of(threads));
    }

    private void require(List<Count> counts) throws InterruptedException {
        long start = System.nanoTime();
        String last = "";
        for (String left = left(counts); !left.isEmpty(); left = left(counts)) {
            if (System.nanoTime() - start > longestWait.toNanos()) {
                throw new AssertionError("L38: not everything was gone within " + longestWait + ": " + left);
            }
            last = ", last of all " + left;
            TimeUnit.NANOSECONDS.sleep(POLL.toNanos());
        }
        System.out.println("L38: everything was gone after "
                + Duration.ofNanos(System.nanoTime() - start).toMillis() + " ms: "
                + counts.stream().map(count -> count.what).collect(Collectors.joining(", ")) + last);
    }

    private static String left(List<Count> counts) {
        return counts.stream()
                .map(Count::describeLeft)
                .filter(left -> !left.isEmpty())
                .collect(Collectors.joining("; "));
    }

    private List<String> liveThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> shared.stream().noneMatch(thread.getName()::startsWith))
                .map(thread -> thread.getName() + "#" + thread.threadId())
                .toList();
    }

    /** One kind of thing that is checked: what existed at the beginning, and what exists in addition now. */
    private static final class Count {
        private final String what;
        private final Supplier<? extends Collection<String>> present;
        private final boolean replaceable;
        private Set<String> before = Set.of();

        /** @param replaceable whether a new thing may replace one that is gone, so that only the number counts */
        Count(String what, Supplier<? extends Collection<String>> present, boolean replaceable) {
            this.what = what;
            this.present = present;
            this.replaceable = replaceable;
        }

        void begin() {
            before = Set.copyOf(present.get());
        }

        List<String> left() {
            Collection<String> now = present.get();
            if (replaceable && now.size() <= before.size()) {
                return List.of();
            }
            return now.stream().filter(each -> !before.contains(each)).sorted().toList();
        }

        /** Describes what exists now and did not exist at the beginning; empty if there is nothing. */
        String describeLeft() {
            List<String> left = left();
            return left.isEmpty() ? "" : left.size() + " " + what + " left: " + left;
        }
    }
}
