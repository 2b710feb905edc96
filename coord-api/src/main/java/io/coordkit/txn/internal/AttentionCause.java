package io.coordkit.txn.internal;

import java.time.Instant;
import java.util.List;

/**
 * The items that need an operator for the same reason, such as all messages whose delivery to one destination has
 * failed. Errors often contain the ID of their item, so they are not part of a cause. Immutable.
 *
 * @param text states the cause in one sentence, and identifies it
 * @param subject the participant, the name of the saga, or the destination; empty if there is none
 * @param oldest the item that has had this cause for the longest time
 * @param othersWaiting how many further items wait for the subject, although they have not failed
 */
public record AttentionCause(String text, Kind kind, String subject, long count, Example oldest, long othersWaiting) {
    public AttentionCause(String text, Kind kind, String subject, long count, Example oldest) {
        this(text, kind, subject, count, oldest, 0);
    }

    /** What the items need. */
    public enum Kind {
        /** A repair, and then a retry. */
        REPAIR,
        /** A look at each item. A retry of all could do harm. */
        CHECK,
        /** A process that works on them. They have not failed. */
        PROCESS
    }

    /** One item. Its last error may be empty, and may contain passwords. */
    public record Example(String id, Instant since, String error) {}

    /** An admin that lets its database count. The cost grows only with the number of unfinished items. */
    public interface Source {
        /** Each item is counted once. Several entries may have the same text. */
        List<AttentionCause> causes();
    }

    /** An item from a {@link Source}. */
    public interface Item {
        /** Returns the {@link AttentionCause#text}; empty if the item has not failed or stopped. */
        String cause();
    }
}
