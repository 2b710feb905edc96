package io.coordkit.testkit.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.FencedLock;
import io.coordkit.lock.LockClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes the same random calls on a lock of the JDK and on a {@link FencedLock}, and compares the answers, the hold
 * counts and the interrupt flags. Three threads take turns, so the seed decides everything. A call that would wait for
 * another thread is left out. {@link #difference} has the answers that may differ.
 */
final class JdkComparison {
    private static final String REFUSED = IllegalMonitorStateException.class.getSimpleName();

    private enum Call {
        LOCK,
        LOCK_INTERRUPTIBLY,
        TRY,
        TRY_WITHOUT_TIME,
        TRY_BRIEFLY,
        UNLOCK
    }

    /** The mutex, or one side of the read-write lock. */
    private record Side(String name, Lock jdk, IntSupplier jdkCount, FencedLock ours) {}

    private final ReentrantReadWriteLock readWrite = new ReentrantReadWriteLock();
    private final List<Side> sides = new ArrayList<>();
    private final List<String> history = new ArrayList<>();
    private final Random random;
    /** The thread that has taken the write lock, until it has unlocked both sides. */
    private @Nullable Thread writer;

    JdkComparison(LockClient client, String name, boolean withReadWrite, long seed) {
        this.random = new Random(seed);
        ReentrantLock mutex = new ReentrantLock();
        sides.add(
                new Side("mutex", mutex, mutex::getHoldCount, client.mutex(name).asReentrantLock()));
        if (withReadWrite) {
            FencedLock read = client.readWrite(name).read().asReentrantLock();
            FencedLock write = client.readWrite(name).write().asReentrantLock();
            sides.add(new Side("read", readWrite.readLock(), readWrite::getReadHoldCount, read));
            sides.add(new Side("write", readWrite.writeLock(), readWrite::getWriteHoldCount, write));
        }
    }

    void run(int calls, Duration timeoutOfACall) throws Exception {
        List<ExecutorService> threads =
                Stream.generate(Executors::newSingleThreadExecutor).limit(3).toList();
        try {
            for (int i = 0; i < calls; i++) {
                int thread = random.nextInt(threads.size());
                threads.get(thread).submit(() -> step(thread)).get(timeoutOfACall.toMillis(), TimeUnit.MILLISECONDS);
            }
        } finally {
            threads.forEach(ExecutorService::shutdownNow);
        }
    }

    private void step(int thread) {
        Side side = sides.get(random.nextInt(sides.size()));
        // Without more unlocks than locks, the first owner would stay for ever.
        boolean leaves = side.jdkCount().getAsInt() > 0 && random.nextInt(3) > 0;
        Call call = leaves ? Call.UNLOCK : Call.values()[random.nextInt(Call.values().length)];
        boolean interrupted = random.nextInt(6) == 0;
        boolean throwsAtOnce = interrupted && call != Call.LOCK && call != Call.TRY;
        boolean waits = !throwsAtOnce && (call == Call.LOCK || call == Call.LOCK_INTERRUPTIBLY);

        String different = call == Call.UNLOCK || throwsAtOnce ? null : difference(side, waits);
        if (waits && (different == null ? isBusy(side.jdk()) : !different.equals(REFUSED))) {
            return;
        }
        String expected = different == null ? answer(side.jdk(), call, interrupted) : withFlag(different, interrupted);
        history.add("thread " + thread + ": " + side.name() + " " + call + " -> " + expected);
        List<String> recent = history.subList(Math.max(0, history.size() - 30), history.size());

        assertThat(answer(side.ours(), call, interrupted))
                .as("the last of %s", recent)
                .isEqualTo(expected);
        for (Side each : sides) {
            int count = each.jdkCount().getAsInt();
            assertThat(each.ours().getHoldCount())
                    .as("%s count after %s", each.name(), recent)
                    .isEqualTo(count);
            assertThat(each.ours().isHeldByCurrentThread()).isEqualTo(count > 0);
        }
        if (readWrite.isWriteLockedByCurrentThread()) {
            writer = Thread.currentThread();
        } else if (Thread.currentThread().equals(writer) && readWrite.getReadHoldCount() == 0) {
            writer = null;
        }
    }

    /** Returns our answer to a request for the lock where the guide states a difference, and otherwise null. */
    private @Nullable String difference(Side side, boolean waits) {
        boolean onlyReads = readWrite.getReadHoldCount() > 0 && !readWrite.isWriteLockedByCurrentThread();
        if (side.jdk().equals(readWrite.writeLock()) && onlyReads && waits) {
            return REFUSED; // the JDK waits for ever
        }
        boolean otherHasDowngraded =
                writer != null && !writer.equals(Thread.currentThread()) && !readWrite.isWriteLocked();
        return side.jdk().equals(readWrite.readLock()) && otherHasDowngraded ? "false" : null; // the JDK admits readers
    }

    private static boolean isBusy(Lock lock) {
        boolean free = lock.tryLock();
        if (free) {
            lock.unlock();
        }
        return !free;
    }

    private static String answer(Lock lock, Call call, boolean interrupted) {
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        String answer;
        try {
            answer = String.valueOf(make(call, lock));
        } catch (InterruptedException | IllegalMonitorStateException e) {
            answer = e.getClass().getSimpleName();
        }
        return withFlag(answer, Thread.interrupted());
    }

    private static String withFlag(String answer, boolean interrupted) {
        return interrupted ? answer + " (interrupted)" : answer;
    }

    @SuppressWarnings("LockNotBeforeTry") // a later call unlocks
    private static boolean make(Call call, Lock lock) throws InterruptedException {
        return switch (call) {
            case TRY -> lock.tryLock();
            case TRY_WITHOUT_TIME -> lock.tryLock(0, TimeUnit.SECONDS);
            case TRY_BRIEFLY -> ReentryRules.tryBriefly(lock);
            case LOCK -> {
                lock.lock();
                yield true;
            }
            case LOCK_INTERRUPTIBLY -> {
                lock.lockInterruptibly();
                yield true;
            }
            case UNLOCK -> {
                lock.unlock();
                yield true;
            }
        };
    }
}
