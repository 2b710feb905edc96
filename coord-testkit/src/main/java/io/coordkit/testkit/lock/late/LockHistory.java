package io.coordkit.testkit.lock.late;

import io.coordkit.lock.Hold;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Records what happens to one lock, and checks each new hold against the one before. A pause of the machine cannot
 * cause a violation: a hold counts only while it says that it is valid, and times are earliest bounds. Thread-safe.
 */
final class LockHistory {
    private static final int EVENTS_BEFORE_HOLD = 25;
    private static final int MAX_EVENTS = 120;
    private static final int MAX_MESSAGE_LENGTH = 160;

    /** Stores round times, and their clocks may run slightly faster. */
    private static final Duration CLOCK_ERROR = Duration.ofMillis(20);

    private final String name;
    private final long began = System.nanoTime();
    private final List<Event> events = new ArrayList<>();
    private @Nullable Hold latest;
    private int latestEvent;

    /** When the latest hold was last known to be valid. This and the next time count from {@link #began}. */
    private Duration heldAt = Duration.ZERO;

    private Duration minimumEnd = Duration.ZERO;
    private boolean lateRequest;
    private @Nullable String violation;

    private record Event(Duration at, String what, String message) {}

    LockHistory(String name) {
        this.name = name;
    }

    String name() {
        return name;
    }

    /** The time since this history began. */
    Duration now() {
        return Duration.ofNanos(System.nanoTime() - began);
    }

    void note(String what) {
        noteMessage(what, "");
    }

    synchronized void noteMessage(String what, String message) {
        events.add(new Event(now(), what, message));
    }

    synchronized void lateRequestArrived() {
        lateRequest = true;
    }

    /** Whether a late request has arrived since the last call of this method. */
    synchronized boolean hadLateRequest() {
        boolean had = lateRequest;
        lateRequest = false;
        return had;
    }

    /**
     * Checks a new hold.
     *
     * @param askedAt a time before the caller asked for the lock
     * @param atLeast the minimum time of the hold
     * @return false if the hold is not valid any more
     */
    synchronized boolean acquired(String caller, Hold hold, Duration askedAt, Duration atLeast) {
        Duration now = now();
        Hold previous = latest;
        boolean previousIsHeld = previous != null && previous.isHeld();
        // Asked second. If the new hold is still valid, it was also valid when the previous one was asked.
        boolean valid = hold.isHeld();
        note(caller + " has token " + hold.token() + (valid ? "" : ", but has lost it"));
        if (!valid) {
            return false;
        }
        if (previous != null) {
            if (previousIsHeld) {
                violated("two valid holds, with the tokens " + previous.token() + " and " + hold.token());
            } else if (hold.token() <= previous.token()) {
                violated("token " + hold.token() + " follows token " + previous.token());
            } else if (now.plus(CLOCK_ERROR).compareTo(minimumEnd) < 0) {
                violated("acquired " + minimumEnd.minus(now).toMillis() + " ms before the end of a minimum time");
            }
        }
        minimumEnd = (askedAt.compareTo(heldAt) > 0 ? askedAt : heldAt).plus(atLeast);
        heldAt = now;
        latest = hold;
        latestEvent = events.size();
        return true;
    }

    /** Call this method before a hold asks for a new minimum time. Until the answer, the earlier end counts. */
    synchronized void mayEndMinimumAt(Hold hold, Duration end) {
        if (hold.equals(latest) && end.compareTo(minimumEnd) < 0) {
            minimumEnd = end;
        }
    }

    synchronized void endsMinimumAt(Hold hold, Duration end) {
        if (hold.equals(latest)) {
            minimumEnd = end;
        }
    }

    /** Call this method before a hold is closed. */
    synchronized void closing(String caller, Hold hold) {
        Duration now = now();
        boolean valid = hold.isHeld();
        if (valid) {
            heldAt = now;
        }
        note(caller + " closes token " + hold.token() + (valid ? "" : ", which is lost"));
    }

    /** Keeps the first violation, with the events around the latest valid hold. */
    synchronized void violated(String what) {
        if (violation == null) {
            violation = events.stream()
                    .skip(Math.max(0, latestEvent - EVENTS_BEFORE_HOLD))
                    .limit(MAX_EVENTS)
                    .map(this::describe)
                    .collect(Collectors.joining("\n", "Lock '" + name + "': " + what + "\n", ""));
        }
    }

    synchronized Optional<String> violation() {
        return Optional.ofNullable(violation);
    }

    private String describe(Event event) {
        String message = event.message().replace(name, "NAME").replaceAll("(\\$[0-9]+\r|[^!-~])+", " ");
        int from = Math.max(0, Math.min(message.indexOf("NAME"), message.length() - MAX_MESSAGE_LENGTH));
        return String.format(
                Locale.ROOT,
                "%7d ms  %s %s",
                event.at().toMillis(),
                event.what(),
                message.substring(from, Math.min(message.length(), from + MAX_MESSAGE_LENGTH)));
    }
}
