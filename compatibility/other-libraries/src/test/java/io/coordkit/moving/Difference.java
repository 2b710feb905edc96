package io.coordkit.moving;

/**
 * The differences between Redisson's locks and Coordkit's. Released programs can rely on each of them, so they stay. Each
 * is one row of a table in {@code docs/guides/coming-from.md}.
 */
enum Difference {
    UNLOCK_OF_A_LOST_LOCK("`unlock` of a lock that was lost or has expired"),
    LOCK_AFTER_AN_UNNOTICED_LOSS("The thread locks again without having unlocked its lost lock"),
    LATE_NEWS_OF_A_LOSS("The holder's calls just after a forced release"),
    LEASE_OF_A_REENTRY("A re-entry with a lease, or without one"),
    READER_UNDER_ITS_WRITE_LOCK("A writer has also taken the read lock");

    /** The first cell of its row. */
    final String situation;

    Difference(String situation) {
        this.situation = situation;
    }
}
