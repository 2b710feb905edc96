package io.coordkit.compatibility;

import java.net.URI;
import java.time.Duration;

/**
 * One kind of work that a process leaves unfinished, and that a process of another version finishes. Implementations
 * use only the public API of release 3. Stored data contains their names and texts, so do not change those.
 */
interface Backlog extends AutoCloseable {
    Duration MAX_WAIT = Duration.ofMinutes(1);
    Duration POLL = Duration.ofMillis(200);

    /** Long enough for a living process on a busy machine. */
    Duration LEASE = Duration.ofSeconds(10);

    /** A timeout that no hanging call reaches. */
    Duration CALL_TIMEOUT = Duration.ofHours(1);

    /** The longest retention of sagas. The tests can use the data of a release for this long. */
    Duration MEMORY = Duration.ofDays(3_650);

    int ROUNDS = 10;

    /** Begins the work, and returns when all of it has stalled. Needs {@link Stalls#ON}. */
    void leave() throws Exception;

    /** Does other work on the same rows as a second process, calls that process over HTTP, and checks the effects. */
    void share(URI other) throws Exception;

    /** Finishes the work that a dead process has left, and checks the effects. Needs {@link Stalls#OFF}. */
    void finish() throws Exception;

    @Override
    void close();
}
