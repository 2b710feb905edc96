package io.coordkit.internal.admission;

import io.coordkit.time.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Shares a limited number of permits, such as those for threads, between kinds of work. A kind is any object with
 * {@code equals}: a step, an operation, or the retries of one. Participants, coordinators, sagas and deliveries all use
 * this class. Thread-safe. Callbacks run outside its lock.
 *
 * <h2>Shares</h2>
 *
 * A free permit goes to a kind that runs nothing, or else to the oldest request. So a backlog of confirms slows the new
 * tries down, but stops no other kind. A call that hangs cannot be ended from outside. After {@link #STALL}, it counts
 * as stalled, and the {@link ShareLimit} may grant permits to other kinds. It counts as hanging if it also takes three
 * times as long as answers usually do. Only then may its own kind grow, because more calls would make a slow service
 * slower.
 *
 * <h2>Overload</h2>
 *
 * A request can have a maximum wait, after which it is turned away. That wait lets a burst pass. But in a queue that
 * stays long, all work would begin just before its caller gives up. So a refusal after a full wait starts an overload,
 * which lasts for one maximum wait. Meanwhile the requests of that kind wait only a fifth as long. Source: Nichols and
 * Jacobson, "Controlling Queue Delay", ACM Queue 10(5), 2012.
 *
 * <p>These early refusals do not prolong the overload. A fixed number of callers keeps a queue equally long, however many
 * requests are rejected. If their usual wait is above the fifth, the overload would never end.
 */
public final class FairShares {
    public static final Duration STALL = Duration.ofMillis(1_250);

    /** The maximum wait of a request that is never turned away. */
    public static final Duration NO_LIMIT = Duration.ofNanos(Long.MAX_VALUE);

    private static final Duration CHECK_EVERY = Duration.ofMillis(100);
    private static final int SHORTER_IN_OVERLOAD = 5;

    /** Work that can be turned away never counts as older than this. So no backlog of confirms grows behind tries. */
    private static final Duration MAX_URGENT_WAIT = Duration.ofMillis(500);

    private static final int HANGS_AFTER_USUAL_TIMES = 3;
    private static final int ANSWERS_IN_AVERAGE = 4;

    private final ShareLimit limit;
    private final Scheduler timer;

    /** The kinds that run or wait, in the order in which they last got a permit. */
    private final Map<Object, Kind> kinds = new LinkedHashMap<>();

    private final Set<Permit> taken = new HashSet<>();
    private int waiting;
    private int stalled;
    private int hanging;
    private long usualAnswerNanos;
    private int connectionsInUse;
    private boolean isWatched;

    private static final class Kind {
        final Object name;
        final Queue<Request> queue = new ArrayDeque<>();
        int running;
        int hanging;
        boolean hasMaxWaits;
        OptionalLong lastFullWait = OptionalLong.empty();

        Kind(Object name) {
            this.name = name;
        }

        /** How long the first request counts as having waited. */
        long urgency(long now) {
            Request first = queue.element();
            long waited = now - first.since();
            return first.maxWait() == NO_LIMIT.toNanos()
                    ? waited
                    : Math.min(waited, Math.min(MAX_URGENT_WAIT.toNanos(), first.maxWait() / SHORTER_IN_OVERLOAD));
        }
    }

    private record Request(long since, long maxWait, Consumer<Permit> granted, Runnable turnedAway) {}

    /** @param timer the caller closes it */
    public FairShares(ShareLimit limit, Scheduler timer) {
        this.limit = limit;
        this.timer = timer;
    }

    /** Takes a permit if the kind can have one now. */
    public synchronized Optional<Permit> tryTake(Object name) {
        Kind kind = kind(name);
        return kind.queue.isEmpty() && mayStart(kind) ? Optional.of(new Permit(kind)) : Optional.empty();
    }

    /** Runs one of the two callbacks, now or later. They must be short, because they may run on the timer's thread. */
    public void request(Object name, Duration maxWait, Consumer<Permit> granted, Runnable turnedAway) {
        Optional<Permit> permit;
        synchronized (this) {
            permit = tryTake(name);
            if (permit.isEmpty()) {
                Kind kind = kinds.computeIfAbsent(name, Kind::new);
                kind.queue.add(new Request(timer.nanoTime(), maxWait.toNanos(), granted, turnedAway));
                kind.hasMaxWaits |= !maxWait.equals(NO_LIMIT);
                waiting++;
                watch();
            }
        }
        permit.ifPresent(granted);
    }

    /** The number of requests of this kind that wait. */
    public synchronized int waiting(Object name) {
        return kind(name).queue.size();
    }

    private Kind kind(Object name) {
        Kind known = kinds.get(name);
        return known == null ? new Kind(name) : known;
    }

    private boolean mayStart(Kind kind) {
        int free = limit.sharedWith(hanging - connectionsInUse) - taken.size();
        if (free > 0) {
            return kind.running < Math.min(limit.mostPerKind(), limit.sharedWith(kind.hanging - connectionsInUse));
        }
        if (free == 0 && limit.reserved() == 1) {
            return kind.running < limit.shared(); // two kinds may use all permits together
        }
        return kind.running < free + limit.reserved() || (kind.running == 0 && stalled > 0 && hasExtra());
    }

    /** A limit that has grown can shrink below the running calls, so only its upper end counts here. */
    private boolean hasExtra() {
        return limit.extra() > 0 && taken.size() < limit.most();
    }

    /** Gives away all permits that are free, and returns the callbacks. */
    private List<Runnable> grant() {
        List<Runnable> callbacks = new ArrayList<>();
        for (Kind kind = next(); kind != null; kind = next()) {
            Request request = kind.queue.remove();
            waiting--;
            Permit permit = new Permit(kind);
            callbacks.add(() -> request.granted().accept(permit));
        }
        return callbacks;
    }

    private @Nullable Kind next() {
        long now = timer.nanoTime();
        Kind oldest = null;
        for (Kind kind : kinds.values()) {
            if (kind.queue.isEmpty() || !mayStart(kind)) {
                continue;
            }
            if (kind.running == 0) {
                return kind;
            }
            if (oldest == null || kind.urgency(now) > oldest.urgency(now)) {
                oldest = kind;
            }
        }
        return oldest;
    }

    private void watch() {
        if (waiting > 0 && !isWatched) {
            timer.schedule(CHECK_EVERY, this::check);
            isWatched = true;
        }
    }

    private void check() {
        int inUse = limit.connectionsInUse().getAsInt();
        List<Runnable> callbacks;
        synchronized (this) {
            long now = timer.nanoTime();
            connectionsInUse = inUse;
            taken.forEach(permit -> permit.noteStall(now));
            callbacks = grant();
            List.copyOf(kinds.values()).stream()
                    .filter(kind -> kind.hasMaxWaits)
                    .forEach(kind -> turnAway(kind, now, callbacks));
            isWatched = false;
            watch();
        }
        callbacks.forEach(Runnable::run);
    }

    private void turnAway(Kind kind, long now, List<Runnable> callbacks) {
        for (int left = kind.queue.size(); left > 0; left--) {
            Request request = kind.queue.remove();
            boolean isOverloaded =
                    kind.lastFullWait.isPresent() && now - kind.lastFullWait.getAsLong() < request.maxWait();
            long waited = now - request.since();
            if (waited < request.maxWait() / (isOverloaded ? SHORTER_IN_OVERLOAD : 1)) {
                kind.queue.add(request);
            } else {
                if (waited >= request.maxWait()) {
                    kind.lastFullWait = OptionalLong.of(now);
                }
                waiting--;
                callbacks.add(request.turnedAway());
            }
        }
        forgetIfIdle(kind);
    }

    private void forgetIfIdle(Kind kind) {
        if (kind.running == 0 && kind.queue.isEmpty()) {
            kinds.remove(kind.name);
        }
    }

    /** The right to run one call. */
    public final class Permit implements AutoCloseable {
        private final Kind kind;
        private long since = timer.nanoTime();
        private boolean isStalled;
        private boolean hangs;

        private Permit(Kind kind) {
            this.kind = kind;
            kind.running++;
            taken.add(this);
            kinds.remove(kind.name);
            kinds.put(kind.name, kind);
        }

        private void noteStall(long now) {
            boolean isLate = now - since >= STALL.toNanos();
            count(isLate, isLate && now - since >= HANGS_AFTER_USUAL_TIMES * usualAnswerNanos);
        }

        private void count(boolean isStalledNow, boolean hangsNow) {
            stalled += Boolean.compare(isStalledNow, isStalled);
            hanging += Boolean.compare(hangsNow, hangs);
            kind.hanging += Boolean.compare(hangsNow, hangs);
            isStalled = isStalledNow;
            hangs = hangsNow;
        }

        /** Notes that the call has got a definite answer. A further call with this permit counts its time from now. */
        void answered() {
            synchronized (FairShares.this) {
                long now = timer.nanoTime();
                usualAnswerNanos += (now - since - usualAnswerNanos) / ANSWERS_IN_AVERAGE;
                since = now;
                count(false, false);
            }
        }

        /**
         * Gives this permit up, and takes one for the next step of the same work, ahead of the queue. Empty if that kind
         * has its share, or if a kind waits that runs nothing. The caller must then {@link #close} this permit soon.
         */
        Optional<Permit> exchange(Object name) {
            synchronized (FairShares.this) {
                leave();
                Kind other = next();
                Kind wanted = kind(name);
                boolean mustYield = other != null && other.running == 0 && other != kind && other != wanted;
                return !mustYield && mayStart(wanted) ? Optional.of(new Permit(wanted)) : Optional.empty();
            }
        }

        private void leave() {
            if (taken.remove(this)) {
                kind.running--;
                count(false, false);
                forgetIfIdle(kind);
            }
        }

        /** Frees the permit, and runs the callbacks of the requests that get one now. Idempotent. */
        @Override
        public void close() {
            List<Runnable> callbacks;
            synchronized (FairShares.this) {
                leave();
                callbacks = grant();
            }
            callbacks.forEach(Runnable::run);
        }
    }
}
