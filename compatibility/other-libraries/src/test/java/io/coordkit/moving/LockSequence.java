package io.coordkit.moving;

import static io.coordkit.moving.Caller.READ;
import static io.coordkit.moving.Caller.WRITE;
import static io.coordkit.moving.LockPair.DONE;
import static io.coordkit.moving.LockPair.LOST;
import static io.coordkit.moving.LockPair.NOT_OWNER;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.moving.LockPair.Call;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.time.ManualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Makes the same random calls on one lock of both libraries, and compares the answers. The threads take turns, so the
 * seed decides everything. A call that would block is left out. Only a {@link Difference} may explain another answer.
 */
final class LockSequence {
    private static final List<Call> CALLS = List.of(Call.values());
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    /** A third of the TTL, and one more tick of the watchdog. */
    private static final Duration UNTIL_RENEWED = Duration.ofSeconds(13);

    private static final Duration MIN_LEASE = Duration.ofMillis(100);

    private final String name;
    private final List<LockPair> sides;
    private final List<ExecutorService> threads;
    private final List<Caller> callers;
    private final ManualScheduler time;
    private final List<String> history = new ArrayList<>();
    private final Set<Difference> seen = EnumSet.noneOf(Difference.class);

    /**
     * @param sides a mutex, or the write side and the read side
     * @param time the clock of Coordkit's client
     */
    LockSequence(String name, List<LockPair> sides, List<ExecutorService> threads, ManualScheduler time) {
        this.name = name;
        this.sides = sides;
        this.threads = threads;
        this.callers = threads.stream().map(thread -> new Caller()).toList();
        this.time = time;
    }

    /** Returns the differences that have occurred. */
    Set<Difference> run(Random random, int steps) throws Exception {
        for (int step = 0; step < steps; step++) {
            int event = random.nextInt(20);
            if (event == 0) {
                releaseByForce();
            } else if (event == 1 && sides.get(WRITE).leased()) {
                expire();
            } else {
                int thread = random.nextInt(threads.size());
                int side = random.nextInt(sides.size());
                // Without more unlocks than locks, the first owner would stay until its loss.
                boolean leaves = callers.get(thread).holds(side) && random.nextInt(4) == 0;
                call(thread, side, leaves ? Call.UNLOCK : CALLS.get(random.nextInt(CALLS.size())));
            }
        }
        releaseByForce();
        return seen;
    }

    private <T> T in(int thread, Callable<T> task) throws Exception {
        return threads.get(thread).submit(task).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    private void call(int thread, int side, Call call) throws Exception {
        Caller caller = callers.get(thread);
        if (call == Call.LOCK && wouldBlock(caller, side)) {
            return;
        }
        LockPair lock = sides.get(side);
        String theirs = in(thread, () -> lock.askRedisson(call));
        String ours = in(thread, () -> lock.askCoordkit(call));
        history.add("thread " + thread + ", side " + side + ": " + call + " -> " + theirs + " / " + ours);
        if (!ours.equals(theirs)) {
            Difference difference = explain(caller, side, call, theirs, ours);
            assertThat(difference)
                    .as("the last of %s, Redisson first:%n%s", name, String.join("\n", history))
                    .isNotNull();
            seen.add(difference);
        }
        boolean locks = call == Call.LOCK || call == Call.TRY_LOCK;
        if (locks && succeeded(ours)) {
            caller.locked(side, in(thread, lock.ours()::hold));
        } else if (locks && succeeded(theirs)) {
            in(thread, () -> lock.askRedisson(Call.UNLOCK)); // so that both go on from the same state
        } else if (call == Call.UNLOCK && !ours.equals(NOT_OWNER)) {
            caller.unlocked(side);
        } else if (!locks && (ours.equals("false") || ours.equals("0"))) {
            caller.told(side);
        }
    }

    private static boolean succeeded(String answer) {
        return answer.equals(DONE) || answer.equals("true");
    }

    private boolean wouldBlock(Caller caller, int side) {
        return !caller.holds(WRITE)
                && callers.stream()
                        .anyMatch(other -> side == WRITE
                                ? other.holdsAny()
                                : !other.equals(caller) && (other.holds(WRITE) || other.readsAsWriter()));
    }

    private @Nullable Difference explain(Caller caller, int side, Call call, String theirs, String ours) {
        boolean readWrite = sides.size() > 1;
        boolean writerReads = callers.stream().anyMatch(Caller::readsAsWriter);
        return switch (call) {
            case UNLOCK -> caller.hasLost(side) && theirs.equals(NOT_OWNER) ? Difference.UNLOCK_OF_A_LOST_LOCK : null;
            case LOCK, TRY_LOCK -> {
                boolean asksAgain = call == Call.TRY_LOCK && sides.get(side).leased();
                boolean upgrade = readWrite && side == WRITE && (ours.equals(NOT_OWNER) || ours.equals("false"));
                if (caller.hasUntoldLoss() && !asksAgain && (ours.equals(LOST) || upgrade)) {
                    yield Difference.LOCK_AFTER_AN_UNNOTICED_LOSS;
                }
                yield writerReads && side == READ && !caller.holdsAny() && ours.equals("false")
                        ? Difference.READER_UNDER_ITS_WRITE_LOCK
                        : null;
            }
            case IS_LOCKED ->
                writerReads && theirs.equals(String.valueOf(side == READ))
                        ? Difference.READER_UNDER_ITS_WRITE_LOCK
                        : null;
            case IS_HELD, HOLD_COUNT -> null;
        };
    }

    private void releaseByForce() throws Exception {
        history.add("forced release");
        boolean theirs = false;
        boolean ours = false;
        for (LockPair side : sides) {
            theirs |= side.theirs().forceUnlock();
            ours |= side.admin().forceReleaseImmediately(name, "a test").isPresent();
        }
        assertThat(ours).as("whether %s was held after %s", name, history).isEqualTo(theirs);
        for (int thread = 0; thread < threads.size(); thread++) {
            LockPair lock = sides.get(WRITE);
            if (callers.get(thread).holds(WRITE)
                    && !in(thread, () -> lock.askCoordkit(Call.IS_HELD).equals(lock.askRedisson(Call.IS_HELD)))) {
                seen.add(Difference.LATE_NEWS_OF_A_LOSS);
            }
        }
        lose(UNTIL_RENEWED);
    }

    /** Moves the end of all leases to the present, in place of waiting for it. */
    private void expire() throws InterruptedException {
        history.add("expiry");
        Servers.shared().redis().command("PEXPIRE", name, "1");
        for (Caller caller : callers) {
            if (caller.holdsAny()) {
                caller.hold().extend(MIN_LEASE);
            }
        }
        lose(MIN_LEASE);
    }

    private void lose(Duration after) {
        time.advance(after);
        for (Caller caller : callers) {
            Patiently.await(
                    "the loss",
                    PATIENCE,
                    () -> !caller.holdsAny() || !caller.hold().isHeld());
            caller.lose();
        }
        Patiently.await(
                "both locks are free",
                PATIENCE,
                () -> sides.stream()
                        .noneMatch(
                                side -> side.theirs().isLocked() || side.ours().isLocked()));
    }
}
