package io.coordkit.testkit.lock.fault;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The worker processes for one kind of lock. All test suites of this JVM share them, and each process is used for many
 * tasks, because starting a process takes longer than a task.
 *
 * <p>Thread-safe. The idle processes end with this JVM.
 */
final class WorkerProcesses {
    private static final Map<Class<? extends Subject>, WorkerProcesses> SHARED = new ConcurrentHashMap<>();

    private final Class<? extends Subject> subject;
    private final Deque<WorkerProcess> idle = new ArrayDeque<>();

    private WorkerProcesses(Class<? extends Subject> subject) {
        this.subject = subject;
        Runtime.getRuntime().addShutdownHook(new Thread(this::close, "coordkit-fault-workers-exit"));
    }

    /**
     * Returns the pool for a lock under test. Other locks have other pools, because a lock may keep threads or data in
     * its process.
     */
    static WorkerProcesses of(Class<? extends Subject> subject) {
        return SHARED.computeIfAbsent(subject, WorkerProcesses::new);
    }

    /**
     * Starts a task in an idle process, or in a new one if none is idle. The arguments are those of {@link FaultWorker}
     * without the first one, the class of the lock.
     */
    synchronized WorkerProcess begin(String... task) {
        WorkerProcess next = idle.poll();
        while (next != null && !next.isAlive()) {
            next = idle.poll();
        }
        WorkerProcess begun = next == null ? WorkerProcess.start() : next;
        begun.begin(subject.getName() + FaultWorker.SEPARATOR + String.join(FaultWorker.SEPARATOR, task));
        return begun;
    }

    /**
     * Takes a process back and keeps it for the next task. If the process has not finished its last task, kills it
     * instead.
     */
    synchronized void release(WorkerProcess process) {
        if (process.isAlive() && process.isDone()) {
            idle.push(process);
        } else {
            process.close();
        }
    }

    private synchronized void close() {
        idle.forEach(WorkerProcess::close);
        idle.clear();
    }
}
