package io.coordkit.testkit.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockRuntime;
import io.coordkit.lock.Locks;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.Conformance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Tests a lock backend with ten thousand virtual threads that acquire a hundred locks. Each hold is closed by another
 * thread than the one that acquired it.
 */
@Tag("contract")
@ExtendWith(Conformance.class)
public abstract class LockThreadsContract {
    private static final int LOCKS = 100;
    private static final int THREADS = 10_000;

    /** Finds a stack frame of Coordkit that does not belong to this test kit. */
    private static final Pattern OURS = Pattern.compile("io\\.coordkit\\.(?!testkit\\.)");

    /**
     * If Java fails to unmount a thread with the result 2, the thread waits inside native code. Coordkit has none, so the
     * JVM itself is at work, for example to link a class.
     */
    private static final Pattern LOADS_CLASS =
            Pattern.compile("ClassLoader\\.loadClass|MethodHandleNatives\\.|\\.<clinit>|^Waited for initialization of "
                    + "|^Freeze or preempt failed \\(2\\)");

    private final String name = "threads:" + UUID.randomUUID();
    private final List<LockClient> clients = new ArrayList<>();
    private final AtomicIntegerArray taken = new AtomicIntegerArray(LOCKS);
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

    /** Opens a new backend on the store under test, as another process would. All backends must use the same store. */
    protected abstract LockBackend openBackend();

    /** Opens a lock client on a backend. Only the tests of this contract itself override this method. */
    protected LockClient openClient(LockBackend backend, LockOptions options) {
        return Locks.on(backend, options, LockRuntime.standard(CoordObserver.NONE));
    }

    /** The maximum time that all threads together may need. */
    protected Duration patience() {
        return Duration.ofMinutes(4);
    }

    @AfterEach
    void closeAll() {
        clients.forEach(LockClient::close);
    }

    @Test
    void L39_tenThousandVirtualThreadsShareAHundredLocks() throws Exception {
        for (int i = 0; i < 2; i++) {
            LockClient client = openClient(openBackend(), LockOptions.DEFAULTS);
            clients.add(client);
            take(client, 0).close();
        }
        taken.set(0, 0);
        CountDownLatch running = new CountDownLatch(THREADS);
        List<String> pinned;
        Duration took;
        try (PinnedThreads recording = PinnedThreads.recording()) {
            long start = System.nanoTime();
            for (int i = 0; i < THREADS; i++) {
                int number = i;
                Thread.startVirtualThread(() -> pass(number, running));
            }
            assertThat(running.await(patience().toMillis(), TimeUnit.MILLISECONDS))
                    .as(
                            "all threads are through; %s are not; the first failure: %s",
                            running.getCount(), failures.peek())
                    .isTrue();
            took = Duration.ofNanos(System.nanoTime() - start);
            pinned = recording.stop();
        }
        List<String> pinnedByUs = pinned.stream()
                .filter(stack -> OURS.matcher(stack).find() && !loadsClass(stack))
                .toList();
        System.out.println("L39: " + THREADS + " virtual threads through " + LOCKS + " locks in "
                + took.toMillis() + " ms; pinned " + pinned.size()
                + " times, by Coordkit " + pinnedByUs.size() + " times");
        assertThat(failures).isEmpty();
        assertThat(pinnedByUs).isEmpty();
        for (int lock = 0; lock < LOCKS; lock++) {
            assertThat(taken.get(lock)).as("how often lock %d was taken", lock).isEqualTo(THREADS / LOCKS);
            clients.get(lock % 2).mutex(name + lock).acquire(patience()).close();
        }
    }

    /**
     * Returns whether Java itself has pinned the thread with this stack, to load or initialise a class, or to wait for
     * another thread that does so. This is allowed, because it happens only once for each class.
     */
    static boolean loadsClass(String stack) {
        return LOADS_CLASS.matcher(stack).find();
    }

    private void pass(int number, CountDownLatch running) {
        try {
            // Both clients request every lock.
            Hold hold = take(clients.get(number / LOCKS % 2), number % LOCKS);
            Thread.startVirtualThread(hold::close);
        } catch (InterruptedException | RuntimeException e) {
            failures.add(e);
        } finally {
            running.countDown();
        }
    }

    /**
     * Acquires a lock and adds one to its counter, by a read and a later write. If two threads had the lock at the same
     * time, the counter would be wrong.
     */
    private Hold take(LockClient client, int lock) throws InterruptedException {
        Hold hold = client.mutex(name + lock).acquire(patience());
        int before = taken.get(lock);
        LockSupport.parkNanos(1_000);
        taken.set(lock, before + 1);
        return hold;
    }
}
