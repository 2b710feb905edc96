package io.coordkit.internal.concurrent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates the threads of one client. They are daemon threads. They have the {@link InheritableThreadLocal} values and
 * the context class loader of the thread that opened the client, and never those of a later caller. A data source may
 * choose its database by such a value, so a thread with a caller's values could use the tables of another tenant.
 *
 * <p><b>How.</b> A thread inherits from the thread that constructs it, and Java has no other way to copy these values.
 * So this class always has a parent thread that is constructed but not started. When a thread is needed, the parent
 * runs for a moment and constructs that thread and the next parent. No thread runs while none is needed, so there is
 * nothing to close.
 *
 * <p>Thread-safe.
 */
public final class Threads {
    private final ReentrantLock lock = new ReentrantLock();

    /** Guarded by the lock. */
    private Parent parent = new Parent();

    private Threads() {}

    /** Remembers the values of the current thread. Call this while the client is being opened, and never later. */
    public static Threads ofOpener() {
        return new Threads();
    }

    /** Returns a thread that all clients share, and that is not started yet. It inherits nothing from its creator. */
    static Thread withoutOpener(String name, Runnable task) {
        Thread thread = new Thread(null, task, name, 0, false);
        thread.setDaemon(true);
        thread.setContextClassLoader(Threads.class.getClassLoader());
        return thread;
    }

    /** Returns a thread that is not started yet. */
    public Thread create(String name, Runnable task) {
        lock.lock();
        try {
            Family family = parent.construct(name, task);
            parent = family.nextParent();
            return family.child();
        } finally {
            lock.unlock();
        }
    }

    /** Starts a thread, and returns it. */
    public Thread start(String name, Runnable task) {
        Thread thread = create(name, task);
        thread.start();
        return thread;
    }

    /** Returns an executor for rare tasks. It starts a thread for each task, so there is nothing to close. */
    public Executor perTask(String name) {
        return task -> start(name, task);
    }

    /** Runs a task on a new thread, and returns its result or throws its exception. An interrupt does not end the wait. */
    public <T> T call(String name, Supplier<T> task) {
        try {
            return CompletableFuture.supplyAsync(task, perTask(name)).join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    /** Returns a factory of threads that are named {@code name-1}, {@code name-2} and so on. */
    public ThreadFactory factory(String name) {
        AtomicInteger number = new AtomicInteger();
        return task -> create(name + "-" + number.incrementAndGet(), task);
    }

    /** Returns a pool that accepts every task until its shutdown. See {@link #pool(String, int, int)}. */
    public ThreadPoolExecutor pool(String name, int threads) {
        return pool(name, threads, Integer.MAX_VALUE);
    }

    /**
     * Returns a pool that starts a thread if none is idle, up to the given number of threads. Further tasks wait in a
     * queue. A thread ends when it has had no work for 10 s.
     *
     * @param queue the longest queue; further tasks are rejected
     */
    public ThreadPoolExecutor pool(String name, int threads, int queue) {
        return new WorkerPool(threads, queue, factory(name));
    }

    /** Returns a pool for background tasks. It accepts every task, and drops tasks after its shutdown. */
    public ThreadPoolExecutor chores(String name, int threads) {
        ThreadPoolExecutor pool = pool(name, threads);
        pool.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        return pool;
    }

    /** Whether this object has created the current thread. */
    public boolean ownsCurrentThread() {
        return Thread.currentThread() instanceof Child child && child.owner == this;
    }

    private record Family(Thread child, Parent nextParent) {}

    private final class Parent extends Thread {
        private final CompletableFuture<Family> family = new CompletableFuture<>();
        private String childName = "";
        private @Nullable Runnable task;

        Parent() {
            super("coordkit-thread-parent");
            setDaemon(true);
        }

        /** If the operating system refuses to start this thread, the method can be called again. */
        Family construct(String name, Runnable childTask) {
            childName = name;
            task = childTask;
            start();
            try {
                return family.join();
            } catch (CompletionException e) {
                throw new IllegalStateException("Thread " + name + " could not be created", e.getCause());
            }
        }

        @Override
        public void run() {
            var _ = family.completeAsync(
                    () -> new Family(new Child(Threads.this, task, childName), new Parent()), Runnable::run);
        }
    }

    private static final class Child extends Thread {
        private final Threads owner;

        Child(Threads owner, @Nullable Runnable task, String name) {
            super(task, name);
            this.owner = owner;
        }
    }
}
