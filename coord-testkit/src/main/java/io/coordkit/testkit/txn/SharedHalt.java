package io.coordkit.testkit.txn;

import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.TestSize;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Lets several cases of a crash test share one process, because starting a process takes much longer than a case. Each
 * case has its own files and databases. It runs up to the point at which it should crash, and blocks there. When the
 * last case reaches its point, the process halts, which is the crash for all cases.
 */
public final class SharedHalt {
    /** The exit status of a process in which all cases have reached the points at which they should crash. */
    public static final int HALTED = 66;

    /** The exit status of a process in which a case has ended without reaching the point at which it should crash. */
    public static final int MISSED = 67;

    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    private SharedHalt() {}

    /** One case of a crash test, which runs until the point of its crash. */
    @FunctionalInterface
    public interface Case {
        /**
         * Runs the case.
         *
         * @param death blocks the calling thread until the process halts. The case must call it at the point of its
         *     crash. After that, every other thread of the case must call it too, instead of changing any data
         */
        void run(List<String> arguments, Runnable death) throws Exception;
    }

    /**
     * Divides the cases among processes. By default one process has all of them. If large tests run in full, each case
     * has its own process, which halts as soon as the case reaches the point of its crash.
     */
    public static <T> List<List<T>> processes(List<T> cases) {
        return TestSize.isFull() ? cases.stream().map(List::of).toList() : List.of(cases);
    }

    /**
     * Runs the cases one after the other in this process, which must be a {@link ChildJvm}, and halts it.
     *
     * @param arguments the arguments of all cases
     * @param count the number of arguments of one case
     */
    public static void run(String[] arguments, int count, Case play) throws InterruptedException {
        AtomicInteger open = new AtomicInteger(arguments.length / count);
        for (int i = 0; i < arguments.length; i += count) {
            List<String> own = Arrays.asList(arguments).subList(i, i + count);
            CountDownLatch stopped = new CountDownLatch(1);
            AtomicBoolean dead = new AtomicBoolean();
            Runnable death = () -> {
                if (dead.compareAndSet(false, true) && open.decrementAndGet() == 0) {
                    Runtime.getRuntime().halt(HALTED);
                }
                stopped.countDown();
                stopForEver();
            };
            new Thread(() -> {
                        try {
                            play.run(own, death);
                        } catch (Exception e) {
                            if (!dead.get()) {
                                e.printStackTrace();
                            }
                        } finally {
                            stopped.countDown();
                        }
                    })
                    .start();
            stopped.await();
        }
        // A case may have ended a moment before one of its threads reaches the point.
        Thread.sleep(MAX_WAIT.toMillis());
        Runtime.getRuntime().halt(MISSED);
    }

    private static void stopForEver() {
        while (true) {
            try {
                Thread.sleep(Long.MAX_VALUE);
            } catch (InterruptedException e) {
                // The case is dead and does not react.
            }
        }
    }
}
