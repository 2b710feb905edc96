package io.coordkit.outbox;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Lets operators see the undelivered messages of all processes, and repeat or skip them. Callers can drop messages, so
 * give only operators access. Times come from the database's clock.
 *
 * <p>{@link #show}, {@link #retry} and {@link #skip} may read the whole table. An index on the id would slow every
 * message.
 *
 * <p>A {@code limit} is 1 to 1,000. The parameter {@code after} is empty for the first page, and then the
 * {@code position()} of the last entry. All methods throw a {@link io.coordkit.BackendUnreachableException} if the
 * database fails. Thread-safe.
 */
public interface OutboxAdmin {

    /** Returns the backlog of each destination that has undelivered messages, by name. Reads all these messages. */
    List<Backlog> backlogs();

    /** Returns the messages of a destination that have failed, in the order of their keys. Each blocks its key. */
    List<Waiting> blocked(String destination, String after, int limit);

    /**
     * Returns undelivered messages of a destination, in the order of their keys and then of their commits.
     *
     * @param key null for all messages, with or without a key
     */
    List<Waiting> messages(String destination, @Nullable String key, String after, int limit);

    /** Returns the message with this id. Empty if it is delivered, skipped or unknown. May read all messages. */
    Optional<Waiting> show(String id);

    /**
     * Ends the wait before the next attempt of a message that has failed.
     *
     * @param seenFailures the {@link Waiting#failures} that the operator saw
     * @return false if nothing was done: the message is gone, is being delivered, or has another number of failures
     */
    boolean retry(String id, int seenFailures);

    /**
     * Gives up a message, so that the later messages of its key continue. An earlier attempt may have reached the
     * destination. The message is kept among the {@link #skipped} ones.
     *
     * @param seenFailures the {@link Waiting#failures} that the operator saw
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

        /** Empty if the message was sent without a key. */
        Optional<String> key();

        /** When the message was written. */
        Instant created();

        /** The number of attempts that have failed. */
        int failures();

        /** The error of the last attempt that has failed. Empty if none has. */
        String lastError();

        /** The value of {@code after} for the entries that follow this one. It consists of letters, digits and dots. */
        String position();
    }

    /** A message that is not delivered yet. */
    interface Waiting extends Entry {
        /** The size of the content in bytes. */
        int size();

        /** Whether a process has claimed the message, and its lease has not expired. */
        boolean isBeingDelivered();

        /**
         * The earliest time of the next attempt. During a delivery, this is the end of the lease. It is in the year
         * 9999 if the message seems to kill its process, and waits for an operator.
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
