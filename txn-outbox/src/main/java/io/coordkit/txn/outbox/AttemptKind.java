package io.coordkit.txn.outbox;

/** The kinds of attempts. Each has its own scan, its own room for claims, and its own share of the threads. */
enum AttemptKind {
    FIRST,
    REPEAT,
    /** The message may have killed its process. */
    SUSPECT
}
