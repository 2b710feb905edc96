package io.coordkit.lock.internal.engine;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockAdmin;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.internal.AwaitedRelease;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the address of an elected leader for one term. No store has room for an address in its locks, so the leader
 * holds a second mutex, named {@code NAME/leader/TOKEN/ADDRESS}. It is renewed and expires as every lock does. The token
 * tells it from the marker of an earlier leader, which may not have expired yet. Not thread-safe.
 */
public final class LeaderMarker implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LeaderMarker.class);
    private static final Pattern TOKEN_AND_ADDRESS = Pattern.compile("(\\d{1,19})/(.+)", Pattern.DOTALL);

    private final LockClient locks;
    private final Hold leadership;
    private final @Nullable String name;
    private @Nullable Hold marker;

    /** The address is empty if the leader publishes none. */
    public LeaderMarker(LockClient locks, String election, String address, Hold leadership) {
        this.locks = locks;
        this.leadership = leadership;
        this.name = address.isEmpty() ? null : nameOf(election, leadership.token(), address);
        if (leadership instanceof LockHold own) {
            own.forbidHandOver(); // the next leader would have the same grant, by which readers cache the address
        }
    }

    /** Throws an {@link IllegalArgumentException} unless a marker can have this address with any token. */
    public static void check(String election, String address) {
        try {
            if (!address.isEmpty()) {
                LockArguments.check(nameOf(election, Long.MAX_VALUE, address));
            }
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "name and address must be valid Unicode, with at most 996 bytes of UTF-8 together", e);
        }
    }

    private static String nameOf(String election, long token, String address) {
        return prefixOf(election) + token + "/" + address;
    }

    private static String prefixOf(String election) {
        return election + "/leader/";
    }

    /** A marker in the store, by the name of its lock. */
    public record Published(String name, String address) {}

    /** Returns the marker of the last leader that has had this grant, if it exists. */
    public static Optional<Published> find(LockAdmin admin, String election, long grant) throws InterruptedException {
        String prefix = prefixOf(election);
        return admin.list(prefix, LockAdmin.MOST_NAMES).stream()
                .map(name -> TOKEN_AND_ADDRESS.matcher(name.substring(prefix.length())))
                .filter(found -> found.matches() && tokenOf(found) >> LockEngine.HAND_OVER_BITS == grant)
                .max(Comparator.comparingLong(LeaderMarker::tokenOf))
                .map(found -> new Published(prefix + found.group(), found.group(2)));
    }

    private static long tokenOf(Matcher found) {
        return Long.parseUnsignedLong(found.group(1));
    }

    /** Acquires the marker unless it is held. A failure must not end the term, so call this method regularly. */
    public void publish() throws InterruptedException {
        if (name == null || (marker != null && marker.isHeld()) || !leadership.isHeld()) {
            return;
        }
        close();
        try {
            marker = locks.mutex(name).tryAcquire().orElse(null);
            if (marker != null) {
                HoldMarks.guardsWork(marker, false);
                marker.onLost(marker::close); // a client that closes then need not wait for the leader's thread
            }
        } catch (LockUnreachableException | IllegalStateException e) { // the lock client has logged the cause
            log.debug("Election '{}': the address is not published yet", LockArguments.printable(leadership.name()), e);
        }
    }

    /** Removes the marker. Unless the leadership is lost, waits up to a second until other processes see this. */
    public void withdraw() {
        if (marker != null && leadership.isHeld()) {
            AwaitedRelease.release(marker);
        }
        close();
    }

    @Override
    public void close() {
        if (marker != null) {
            marker.close();
            marker = null;
        }
    }
}
