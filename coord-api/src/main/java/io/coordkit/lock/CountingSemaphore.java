package io.coordkit.lock;

import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.internal.engine.CombinedWait;
import io.coordkit.lock.internal.engine.HoldMarks;
import io.coordkit.lock.internal.engine.LockArguments;
import io.coordkit.lock.internal.engine.LocksInUse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * A distributed semaphore: a fixed number of permits that all processes share. At most that many permits are held at a
 * time, within the backend's {@link LockGuarantees}. If the process that holds a permit dies, the permit becomes free
 * after its TTL.
 *
 * <p>Each permit is a mutex. The mutexes are named {@code NAME/permit/1}, {@code NAME/permit/2} and so on, and these
 * names are reserved for the semaphore. So every backend supports semaphores, and they are as safe as its mutexes. If
 * all permits are taken, a client waits for one more mutex, {@code NAME/gate}. Only the client that holds it waits for
 * the permits themselves, so that a release wakes only one client. Permits are not given in the order of arrival. With
 * {@link LockOptions#fair}, the clients that wait for {@code NAME/gate} are served in order.
 *
 * <p>To find a free permit, a client tries one permit after the other, with one request for each. To wait, it sends one
 * request for every permit. So this class is made for tens of permits. All processes should use the same number of
 * permits. If their numbers differ, the greatest one is the limit.
 *
 * <p>Get a semaphore from {@link LockClient#semaphore}. Immutable and thread-safe.
 */
public final class CountingSemaphore {
    /** The greatest possible number of permits. More permits would need too many requests to the store. */
    public static final int MOST_PERMITS = 128;

    private final String name;
    private final List<Mutex> slots;
    private final Mutex gate;

    CountingSemaphore(LockClient client, String name, int permits) {
        if (permits < 1 || permits > MOST_PERMITS) {
            throw new IllegalArgumentException("permits must be from 1 to " + MOST_PERMITS + ", was " + permits);
        }
        LockArguments.check(name);
        this.name = name;
        this.slots = IntStream.rangeClosed(1, permits)
                .mapToObj(number -> client.mutex(name + "/permit/" + number))
                .toList();
        this.gate = client.mutex(name + "/gate");
    }

    /** Returns the name of the semaphore. */
    public String name() {
        return name;
    }

    /** Returns the total number of permits, both free and taken. */
    public int permits() {
        return slots.size();
    }

    /**
     * Acquires a permit if one is free now.
     *
     * @return the permit, or empty if all are taken
     * @throws LockUnreachableException if the store did not answer; no permit is held then
     * @throws InterruptedException if interrupted; no permit is held then
     */
    public Optional<Permit> tryAcquire() throws InterruptedException {
        return LocksInUse.together(this::firstFree, permit -> permit.ifPresent(Permit::close));
    }

    /** A permit that another thread has asked for comes last. A try would only wait for that thread's answer. */
    private Optional<Permit> firstFree() throws InterruptedException {
        List<Mutex> order = new ArrayList<>(slots);
        Collections.rotate(order, ThreadLocalRandom.current().nextInt(slots.size()));
        for (int i = 0; i < order.size(); i++) {
            Mutex slot = order.get(i);
            if (i < slots.size() && HoldMarks.hasWaiters(slot)) {
                order.add(slot);
                continue;
            }
            Optional<Hold> held = slot.tryAcquire();
            if (held.isPresent()) {
                return held.map(this::permit);
            }
        }
        return Optional.empty();
    }

    /**
     * Acquires a permit, and waits up to {@code wait} for it.
     *
     * @param wait longer than zero, at most 366 days
     * @return the permit, or empty if none became free during the wait
     * @throws LockUnreachableException if the store was not answering at the end of the wait; no permit is held then
     * @throws InterruptedException if interrupted; no permit is held then
     */
    public Optional<Permit> tryAcquire(Duration wait) throws InterruptedException {
        LockArguments.checkWait(wait);
        return LocksInUse.together(() -> await(wait), permit -> permit.ifPresent(Permit::close));
    }

    private Optional<Permit> await(Duration wait) throws InterruptedException {
        CombinedWait current = new CombinedWait(wait);
        Optional<Permit> free = freeNow(current);
        if (free.isPresent()) {
            return free;
        }
        boolean answered = current.isAnswered();
        try {
            Optional<Hold> turn = gate.tryAcquire(current.left());
            if (turn.isEmpty()) {
                return answered ? Optional.empty() : tryAcquire();
            }
            try {
                HoldMarks.guardsWork(turn.get(), false);
                current.answered();
                Optional<Permit> freeByNow = freeNow(current);
                return freeByNow.isPresent() ? freeByNow : awaitOne(current);
            } finally {
                turn.get().close();
            }
        } catch (LockUnreachableException failure) {
            if (current.endedBusy(failure)) {
                return Optional.empty();
            }
            throw failure;
        }
    }

    /**
     * Acquires a permit, and waits up to {@code wait} for it.
     *
     * @throws LockTimeoutException if none became free during the wait
     * @throws LockUnreachableException if the store was not answering at the end of the wait; no permit is held then
     * @throws InterruptedException if interrupted; no permit is held then
     */
    public Permit acquire(Duration wait) throws InterruptedException {
        return tryAcquire(wait)
                .orElseThrow(() -> new LockTimeoutException(
                        name,
                        "none of its " + slots.size() + " permits became free within " + LogText.duration(wait),
                        null));
    }

    /**
     * Returns a free permit, or empty if there is none. Returns empty also if the store does not answer, because this
     * failure is reported only if it lasts until the end of the wait.
     */
    private Optional<Permit> freeNow(CombinedWait current) throws InterruptedException {
        try {
            Optional<Permit> free = tryAcquire();
            current.answered();
            return free;
        } catch (LockUnreachableException notNow) {
            return Optional.empty();
        }
    }

    private Permit permit(Hold slot) {
        if (slots.size() > 1) {
            HoldMarks.guardsNoData(slot);
        }
        HoldMarks.receivedByThisThread(slot);
        return new Permit(name, slot);
    }

    /** Waits for all permits at once. When the first one is granted, the waits for the others end. */
    private Optional<Permit> awaitOne(CombinedWait current) throws InterruptedException {
        CompletableFuture<Hold> first = new CompletableFuture<>();
        List<CompletableFuture<Hold>> waits = new ArrayList<>(slots.size());
        boolean taken = false;
        try {
            for (Mutex slot : slots) {
                waits.add(slot.acquireAsync(current.left()));
            }
            for (CompletableFuture<Hold> wait : waits) {
                var _ = wait.thenAccept(hold -> {
                    if (!first.complete(hold)) {
                        hold.close();
                    }
                });
            }
            var _ = CompletableFuture.allOf(waits.toArray(CompletableFuture<?>[]::new))
                    .exceptionally(failure -> {
                        first.completeExceptionally(failure);
                        return null;
                    });
            Permit permit = permit(first.get());
            taken = true;
            return Optional.of(permit);
        } catch (ExecutionException e) {
            return busyOrFailed(e);
        } finally {
            if (!taken) {
                first.cancel(false);
                var _ = first.thenAccept(Hold::close);
            }
            waits.forEach(wait -> wait.cancel(false)); // if a permit is granted nevertheless, it is released
        }
    }

    private Optional<Permit> busyOrFailed(ExecutionException failure) {
        Throwable cause = failure;
        while ((cause instanceof ExecutionException || cause instanceof CompletionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause instanceof LockTimeoutException) {
            return Optional.empty();
        }
        if (cause instanceof LockUnreachableException unreachable) {
            throw new LockUnreachableException(name, unreachable.detail(), unreachable.getCause());
        }
        throw new IllegalStateException("Cannot wait for semaphore '" + name + "': " + cause.getMessage(), cause);
    }

    @Override
    public String toString() {
        return "CountingSemaphore[" + name + ", " + slots.size() + " permits]";
    }
}
