package io.coordkit.txn;

import java.time.Duration;
import java.time.Instant;

/**
 * A branch of a two-phase commit that is prepared and waits for the decision to commit or roll back. A branch is the
 * part of a transaction in one database. The database keeps the branch's locks until the decision is carried out.
 * Immutable.
 *
 * @param database the name of the database
 * @param gid the global ID of the transaction
 * @param branch the branch's ID in that database
 * @param coordinator the coordinator that began the transaction
 * @param deadline the deadline of the transaction by the log's clock; no commit is decided after it
 * @param age how long ago this process first found the branch
 */
public record InDoubt(String database, String gid, String branch, String coordinator, Instant deadline, Duration age) {}
