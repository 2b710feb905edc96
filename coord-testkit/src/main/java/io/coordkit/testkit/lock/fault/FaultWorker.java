package io.coordkit.testkit.lock.fault;

import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.lock.BaseLine;
import io.coordkit.testkit.lock.fault.GuardedResource.Order;
import io.coordkit.testkit.lock.fault.HistoryEvent.Kind;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A process that repeatedly acquires a lock and writes to the resource that the lock guards. Its task ends when the
 * resource closes. Then it waits for the next task. It ends when its standard input ends.
 *
 * <p>Each lock request waits for half a TTL and is then retried, so waiters give up in most faults. In about every
 * fourth hold, the process writes without checking whether it still has the lock. That is what code does if it loses
 * the lock in the middle of a call. After each task with a Coordkit lock, the process fails if threads of the lock are
 * left.
 */
final class FaultWorker {
    private static final Logger log = LoggerFactory.getLogger(FaultWorker.class);
    private static final Duration BETWEEN_WRITES = Duration.ofMillis(TestSize.of(8, 2));
    private static final Duration AFTER_FAILURE = Duration.ofMillis(100);
    private static final Duration THREADS_END = Duration.ofSeconds(30);
    private static final int MAX_WRITES = 8;

    /** The line that the process prints after each task. */
    static final String DONE = "done";

    /** Separates the arguments of a task. */
    static final String SEPARATOR = "\t";

    private final Subject.Locker lock;
    private final ResourceClient resource;
    private final Duration maxWait;
    private final Random random;

    private FaultWorker(Subject.Locker lock, ResourceClient resource, Duration maxWait, int worker) {
        this.lock = lock;
        this.resource = resource;
        this.maxWait = maxWait;
        this.random = new Random(worker);
    }

    /** Reads one task from each line of the standard input. {@link #work} describes the arguments in a line. */
    public static void main(String[] unused) throws Exception {
        var lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            work(line.split(SEPARATOR, -1));
            System.out.println(DONE);
        }
    }

    /**
     * Runs one task. The first four arguments are the class of the {@link Subject}, the address of the store, the TTL,
     * and the name of the lock. Then follow the port of the resource and the number of this process.
     */
    private static void work(String... arguments) throws Exception {
        Subject subject = Class.forName(arguments[0])
                .asSubclass(Subject.class)
                .getDeclaredConstructor()
                .newInstance();
        int worker = Integer.parseInt(arguments[5]);
        BaseLine threads = BaseLine.ofThreads(THREADS_END)
                .besidesThreads(
                        "FailsafeDelayScheduler"); // the one thread of the library with which jetcd retries calls
        threads.begin();
        try (ResourceClient resource = new ResourceClient(Integer.parseInt(arguments[4]), worker);
                Subject.Locker lock = subject.open(arguments[1], Duration.parse(arguments[2]), arguments[3])) {
            new FaultWorker(lock, resource, Duration.parse(arguments[2]).dividedBy(2), worker).contend();
        }
        if (subject instanceof CoordkitSubject) { // other libraries, such as Curator, may keep threads
            threads.requireThreadsBack();
        }
    }

    private void contend() throws InterruptedException {
        try {
            while (true) {
                resource.tell(Kind.REQUEST, 0, true);
                Optional<Subject.Held> held = acquire();
                if (held.isPresent()) {
                    use(held.get());
                }
            }
        } catch (IOException closed) {
            log.info("The resource has closed: {}", closed.toString());
        }
    }

    /** Requests the lock. If the lock is not granted, reports the reason to the resource. */
    private Optional<Subject.Held> acquire() throws IOException, InterruptedException {
        try {
            Optional<Subject.Held> held = lock.acquire(maxWait);
            if (held.isEmpty()) {
                resource.tell(Kind.BUSY, 0, true);
            }
            return held;
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception failure) {
            log.info("Could not acquire the lock: {}", failure.toString());
            resource.tell(Kind.UNREACHABLE, 0, true);
            TimeUnit.MILLISECONDS.sleep(AFTER_FAILURE.toMillis());
            return Optional.empty();
        }
    }

    private void use(Subject.Held held) throws IOException, InterruptedException {
        boolean checked = random.nextInt(4) != 0;
        long token = held.token();
        try {
            if (resource.tell(Kind.ENTER, token, checked)) {
                write(held, token, checked);
            }
        } finally {
            release(held);
        }
    }

    /**
     * Releases the lock. Locks of other libraries may throw an exception if they are lost or cannot reach the store.
     * Coordkit locks do not.
     */
    private static void release(Subject.Held held) {
        try {
            held.close();
        } catch (RuntimeException failure) {
            log.info("Could not release the lock: {}", failure.toString());
        }
    }

    private void write(Subject.Held held, long token, boolean checked) throws IOException, InterruptedException {
        for (int left = random.nextInt(MAX_WRITES) + 1; left > 0 || resource.order() != Order.GO; left--) {
            boolean checks = resource.order() == Order.WATCH || (checked && resource.order() == Order.GO);
            if (checks && !held.isHeld()) {
                resource.tell(Kind.LOST, token, true);
                return;
            }
            resource.tell(Kind.WRITE, token, checks);
            TimeUnit.MILLISECONDS.sleep(BETWEEN_WRITES.toMillis());
        }
        reenter(held, token);
        resource.tell(Kind.EXIT, token, checked);
    }

    private void reenter(Subject.Held held, long token) throws IOException {
        long again;
        try {
            again = held.tokenOnReentry();
        } catch (RuntimeException lost) {
            return;
        }
        resource.tell(Kind.REENTER, again, token != 0);
    }
}
