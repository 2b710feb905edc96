package io.coordkit.internal;

import io.coordkit.internal.concurrent.Uninterruptibly;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits the application's code that one component runs, and ends it when the component closes. All components close in
 * the same three phases:
 *
 * <ol>
 *   <li>They take no new work.
 *   <li>They wait for the running work, which can still use every component.
 *   <li>After {@link #GRACE}, its {@link Pass} expires. The work may run on, but Coordkit commits nothing for its thread.
 * </ol>
 *
 * <p>Thread-safe.
 */
public final class WorkGate {
    /** How long a close waits for running work. */
    public static final Duration GRACE = Duration.ofSeconds(5);

    private static final Logger log = LoggerFactory.getLogger(WorkGate.class);

    /** Belongs to the thread and not to a gate, because the work of one component commits through other components. */
    private static final ThreadLocal<@Nullable Pass> CURRENT = new ThreadLocal<>();

    private final String part;
    private final boolean isForCallers;
    private final Set<Pass> passes = ConcurrentHashMap.newKeySet();
    private volatile boolean isOpen = true;
    private volatile boolean isHeld;
    private volatile boolean hasExpiredWork;
    private volatile boolean isAwaited;

    /**
     * A component that starts work by itself. Several such components close together, because their work may use each
     * other.
     */
    public interface Owner {
        /** Internal: the gate of the component's deliveries, steps or served calls. */
        WorkGate gate();
    }

    private WorkGate(String part, boolean isForCallers) {
        this.part = part;
        this.isForCallers = isForCallers;
    }

    /**
     * Returns a gate for the work that Coordkit starts: deliveries, steps and served calls.
     *
     * @param part names the component at the beginning of a message
     */
    public static WorkGate forStartedWork(String part) {
        return new WorkGate(part, false);
    }

    /** Returns a gate for the application's own calls. While it closes, it still admits the calls of running work. */
    public static WorkGate forCallers(String part) {
        return new WorkGate(part, true);
    }

    /** Returns the gates of those objects that are {@link Owner}s. */
    public static List<WorkGate> of(Collection<?> parts) {
        return parts.stream()
                .filter(Owner.class::isInstance)
                .map(each -> ((Owner) each).gate())
                .toList();
    }

    /** Returns the gate of this thread's work, if Coordkit has started that work. */
    public static Optional<WorkGate> ofStartedWork() {
        return passesOfThread()
                .map(Pass::gate)
                .filter(gate -> !gate.isForCallers)
                .findFirst();
    }

    /** Lets another thread run a task for this one. A close in that task then does not wait for this thread's work. */
    static Runnable asWorkOfThisThread(Runnable task) {
        Pass pass = CURRENT.get();
        return pass == null
                ? task
                : () -> pass.runPart(() -> {
                    task.run();
                    return true;
                });
    }

    private static Stream<Pass> passesOfThread() {
        return Stream.iterate(CURRENT.get(), Objects::nonNull, pass -> pass.outer);
    }

    /** Throws an {@link IllegalStateException} if this thread's work has outlasted the close of its component. */
    public static void requireNotExpired() {
        for (Pass pass = CURRENT.get(); pass != null; pass = pass.outer) {
            if (pass.isExpired) {
                throw new IllegalStateException(pass.gate().part + " is closed, and no longer waits for this code."
                        + " Its transaction must not commit, because other parts of the application may be gone");
            }
        }
    }

    /** Whether the component may begin work by itself. */
    public boolean isOpen() {
        return isOpen && !isHeld;
    }

    /** Keeps the component from beginning work by itself until this start has succeeded. */
    public void opensWith(CompletionStage<?> start) {
        isHeld = true;
        start.thenRun(() -> isHeld = false);
    }

    /** Whether a close has stopped waiting for some work. */
    public boolean hasExpiredWork() {
        return hasExpiredWork;
    }

    /** Notes that the application has given work to the component, and so may wait for that work. */
    public void markAwaited() {
        if (!isAwaited) {
            isAwaited = true;
        }
    }

    /** If true, the work must not wait for the start of the application, because that start may wait for the work. */
    public boolean isAwaited() {
        return isAwaited;
    }

    /** Admits work. The caller closes the pass. Empty if the component takes no new work. */
    public Optional<Pass> tryEnter() {
        Pass pass = new Pass();
        passes.add(pass); // first, so that a simultaneous close either sees the pass or is seen
        Pass running = pass.outer;
        if (!isOpen && !(isForCallers && running != null && !running.isExpired)) {
            pass.close();
            return Optional.empty();
        }
        if (running != null && running.gate().isAwaited) {
            markAwaited();
        }
        return Optional.of(pass);
    }

    /** As {@link #tryEnter}, but throws an {@link IllegalStateException} if the component takes no new work. */
    public Pass enter() {
        return tryEnter().orElseThrow(() -> new IllegalStateException(part + " is closed"));
    }

    /** Runs only the first phase. */
    public void takeNoNewWork() {
        isOpen = false;
    }

    /** Runs the three phases. Idempotent. */
    public void close() {
        close(List.of(this), GRACE);
    }

    /** Runs each of the three phases for all gates. Work that makes this call itself is left alone. */
    public static void close(Collection<WorkGate> gates, Duration grace) {
        gates.forEach(WorkGate::takeNoNewWork);
        Map<WorkGate, List<Pass>> late =
                awaitRunning(gates, CloseDeadline.graceLeft(grace)).stream().collect(Collectors.groupingBy(Pass::gate));
        late.forEach((gate, expired) -> {
            gate.hasExpiredWork = true;
            expired.forEach(Pass::expire);
            log.warn(
                    "{} closes while {} calls of the application's code still run or wait for an answer. A transaction"
                            + " that is open in such a call will be rolled back. {}",
                    gate.part,
                    expired.size(),
                    gate.isForCallers
                            ? "Their callers get a failure"
                            : "Another process or the next start repeats these calls");
        });
    }

    /** Waits for the work that other threads run now, and returns what has not ended. An interrupt ends no wait. */
    public static List<Pass> awaitRunning(Collection<WorkGate> gates, Duration limit) {
        List<Pass> running = gates.stream()
                .flatMap(gate -> gate.passes.stream())
                .filter(pass -> passesOfThread().noneMatch(pass::equals))
                .toList();
        try {
            Uninterruptibly.get(
                    CompletableFuture.allOf(
                            running.stream().map(pass -> pass.ended).toArray(CompletableFuture<?>[]::new)),
                    limit);
            return List.of();
        } catch (ExecutionException | TimeoutException e) {
            return running.stream().filter(pass -> !pass.ended.isDone()).toList();
        }
    }

    /** Work that may throw one kind of checked exception. */
    @FunctionalInterface
    public interface Work<T extends @Nullable Object, E extends Exception> {
        T run() throws E;
    }

    /** One piece of admitted work. */
    public final class Pass implements AutoCloseable {
        private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
        private volatile boolean isExpired;

        /**
         * The work that has asked for this one, perhaps on another thread. If it expires, nothing commits here either.
         */
        private final @Nullable Pass outer = CURRENT.get();

        private WorkGate gate() {
            return WorkGate.this;
        }

        /** Runs the work on this thread, and then closes the pass. */
        public <T extends @Nullable Object, E extends Exception> T run(Work<T, E> work) throws E {
            try {
                return runPart(work);
            } finally {
                close();
            }
        }

        /** Runs a part of the work on this thread. The pass stays open. */
        public <T extends @Nullable Object, E extends Exception> T runPart(Work<T, E> work) throws E {
            Pass before = CURRENT.get();
            CURRENT.set(this);
            try {
                return work.run();
            } finally {
                CURRENT.set(before);
            }
        }

        public boolean isExpired() {
            return isExpired;
        }

        private void expire() {
            isExpired = true;
            close();
        }

        @Override
        public void close() {
            passes.remove(this);
            ended.complete(true);
        }
    }
}
