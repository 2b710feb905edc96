package io.coordkit.ctl.job;

import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockLostException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs a command for as long as a lock is certainly held. For one use.
 *
 * <p>A lock is renewed when two thirds of its TTL are left. If only one third is left, renewals have failed, and the
 * command gets SIGTERM. If a tenth is left, it gets SIGKILL. So it has ended before the store gives the lock away.
 */
public final class LockedJob {
    private static final Duration MAX_PAUSE = Duration.ofMillis(100);
    private static final Duration BETWEEN_SCANS = Duration.ofSeconds(1);

    /** How long children may outlast the command, for example to write the rest of its output. */
    private static final Duration AFTER_COMMAND = Duration.ofSeconds(1);

    private final Hold hold;
    private final Duration ttl;
    private final Duration grace;
    private final Duration pause;
    private final Consumer<String> messages;

    /** Until when the lock is held, by {@link System#nanoTime}. The hold forgets this when the lock is revoked. */
    private long heldUntil = System.nanoTime();

    /** @param grace the longest time between SIGTERM and SIGKILL */
    public LockedJob(Hold hold, Duration ttl, Duration grace, Consumer<String> messages) {
        this.hold = hold;
        this.ttl = ttl;
        this.grace = grace;
        this.messages = messages;
        this.pause = Duration.ofNanos(Math.min(MAX_PAUSE.toNanos(), ttl.toNanos() / 50));
    }

    /**
     * Runs the command, and returns when all its processes have ended.
     *
     * @param isStopped whether the command is to be ended early
     * @return the command's exit code; empty if the lock was not held safely to the end
     * @throws IOException if the command cannot be started
     */
    public OptionalInt run(List<String> command, BooleanSupplier isStopped) throws IOException, InterruptedException {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        // After a forced release, the client frees the lock as soon as this action returns.
        hold.onLost(ended::join);
        Map<String, String> variables =
                Map.of("COORDKIT_LOCK_NAME", hold.name(), "COORDKIT_LOCK_TOKEN", Long.toString(hold.token()));
        try {
            hold.check();
            try (JobProcesses processes = JobProcesses.start(command, variables)) {
                boolean isSafe = watch(processes, isStopped);
                if (!isSafe) {
                    messages.accept(loss() + ". The command is ended, and may have done only a part of its work");
                }
                end(processes);
                if (isSafe && !hold.isHeld()) {
                    messages.accept(loss() + ". The command's last processes may have run without it");
                    return OptionalInt.empty();
                }
                return isSafe ? OptionalInt.of(processes.exitCode()) : OptionalInt.empty();
            }
        } finally {
            ended.complete(null);
        }
    }

    /** Waits until the command has ended or must end. Returns false if the lock is the reason. */
    private boolean watch(JobProcesses processes, BooleanSupplier isStopped) throws InterruptedException {
        long scanned = System.nanoTime();
        while (!processes.awaitCommand(Duration.ZERO)) {
            if (!isSafe()) {
                return false;
            }
            if (isStopped.getAsBoolean()) {
                return true;
            }
            if (!processes.awaitCommand(pause) && isOver(scanned, BETWEEN_SCANS)) {
                processes.scan();
                scanned = System.nanoTime();
            }
        }
        long commandEnded = System.nanoTime();
        while (processes.scan() && isSafe()) {
            if (isOver(commandEnded, AFTER_COMMAND)) {
                messages.accept("The command has left processes behind. They are ended before the lock is released");
                break;
            }
            TimeUnit.NANOSECONDS.sleep(pause.toNanos());
        }
        return true;
    }

    private void end(JobProcesses processes) throws InterruptedException {
        long began = System.nanoTime();
        processes.scan();
        processes.terminate();
        while (processes.scan()) {
            if (isOver(began, grace) || left().compareTo(ttl.dividedBy(10)) < 0) {
                processes.kill();
            }
            TimeUnit.NANOSECONDS.sleep(pause.toNanos());
        }
    }

    private boolean isSafe() {
        return left().compareTo(ttl.dividedBy(3)) > 0 && hold.isHeld();
    }

    private Duration left() {
        long now = System.nanoTime();
        Duration remaining = hold.remaining();
        if (!remaining.isZero()) {
            heldUntil = now + remaining.toNanos();
        }
        return Duration.ofNanos(heldUntil - now);
    }

    private String loss() {
        try {
            hold.check();
            return "Lock '" + LogText.excerpt(SecretMasking.hide(hold.name()))
                    + "' expires soon, because the store does not renew it";
        } catch (LockLostException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private static boolean isOver(long began, Duration time) {
        return Duration.ofNanos(System.nanoTime() - began).compareTo(time) >= 0;
    }
}
