package io.coordkit.outbox;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The admin API of the outbox, with which operators list, retry or skip the undelivered messages of all processes.
 * Callers can drop messages, so give only operators access. Times come from the database's clock.
 *
 * <p>{@link #show}, {@link #retry} and {@link #skip} may scan the whole table. The table has no index on the message
 * ID, because that index would slow down every message.
 *
 * <p>Lists are paginated, with up to {@code limit} entries per page, from 1 to 1,000. For the first page, pass an empty
 * string as {@code after}. For the next page, pass the {@code position()} of the last entry. All methods throw a
 * {@link io.coordkit.BackendUnreachableException} if the database fails. Thread-safe.
 */
public interface OutboxAdmin {

    /**
     * Returns the backlog of each destination that has undelivered messages, sorted by name. The database scans all
     * undelivered messages for this call.
     */
    List<Backlog> backlogs();

    /**
     * Returns the messages of a destination that have failed, in the order of their keys. Until such a message is
     * delivered or skipped, later messages with its key wait.
     */
    List<Waiting> blocked(String destination, String after, int limit);

    /**
     * Returns undelivered messages of a destination, in the order of their keys and then of their commits.
     *
     * @param key null for all messages, with or without a key
     */
    List<Waiting> messages(String destination, @Nullable String key, String after, int limit);

    /** Returns the message with this ID. Empty if it is delivered, skipped or unknown. May read all messages. */
    Optional<Waiting> show(String id);

    /**
     * Lets a failed message be delivered again now, instead of at its next scheduled attempt.
     *
     * @param seenFailures the {@link Waiting#failures} that the operator saw. It prevents an action on a message that
     *     has failed again since then
     * @return false if nothing was done: the message is gone, is being delivered, or has another number of failures
     */
    boolean retry(String id, int seenFailures);

    /**
     * Gives up a message, so that the later messages of its key continue. An earlier attempt may have reached the
     * destination. The message is kept among the {@link #skipped} ones.
     *
     * @param seenFailures the {@link Waiting#failures} that the operator saw. It prevents an action on a message that
     *     has failed again since then
     * @param who the operator, 1 to 300 characters
     * @param why the reason, 1 to 300 characters
     * @return false if nothing was done: the message is gone, is being delivered, or has another number of failures
     */
    boolean skip(String id, int seenFailures, String who, String why);

    /** Returns the messages that operators have skipped, the last skipped one first. */
    List<Skipped> skipped(String after, int limit);

    /** The undelivered messages of one destination. */
    interface Backlog {
        /** The name of the destination. */
        String destination();

        /** The number of undelivered messages. */
        long messages();

        /** The number of these messages that have failed at least once. */
        long blocked();

        /** The time since the oldest of these messages was written. Zero if there is none. */
        Duration oldestAge();
    }

    /** A message in a list. Its content is not shown. */
    interface Entry {
        /** The {@link Message#id}. */
        String id();

        /** The name of the destination. */
        String destination();

        /** The key of the message; empty if it was sent without a key. */
        Optional<String> key();

        /** When the message was written. */
        Instant created();

        /** The number of attempts that have failed. */
        int failures();

        /** The error of the last attempt that has failed. Empty if none has. */
        String lastError();

        /**
         * The position of this entry in its list. Pass it as {@code after} to get the entries that follow. It consists
         * of letters, digits and dots.
         */
        String position();
    }

    /** A message that is not delivered yet. */
    interface Waiting extends Entry {
        /** The size of the content in bytes. */
        int size();

        /** Whether a process has claimed the message for delivery, and that claim has not expired. */
        boolean isBeingDelivered();

        /**
         * The earliest time of the next attempt. While a process is delivering the message, this is the time at which
         * its claim expires.
         *
         * <p>If processes keep dying while they deliver this message, the outbox stops retrying it until an operator
         * acts. The time is then in the year 9999.
         */
        Instant nextAttempt();
    }

    /** A message that an operator has given up. */
    interface Skipped extends Entry {
        /** When the message was skipped. */
        Instant skipped();

        /** The operator. */
        String who();

        /** The operator's reason. */
        String why();
    }
}
