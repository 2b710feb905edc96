/**
 * Two-phase commit (2PC) over XA databases and remote participants.
 *
 * <h2>Failures</h2>
 *
 * <ul>
 *   <li>If the coordinator's network fails before the prepare, the database rolls back after {@code idle-timeout}. On
 *       MySQL and MariaDB, a coordinator that still runs ends the orphaned session earlier, with {@code KILL}.
 *   <li>If the response to a last-resource commit is lost, the coordinator closes that connection, and proposes an
 *       abort to the log. The log keeps only the first decision, so its answer says whether the branch has committed.
 *   <li>If the body exceeds the timeout, Coordkit closes the transaction's connections. A running statement is
 *       cancelled too, except on H2 and PostgreSQL 13, where it keeps its locks until it ends.
 *   <li>A failed commit, rollback or call to a participant is retried. A prepared participant also queries the outcome
 *       after its restart.
 *   <li>If a server does not respond, {@code run} returns up to 2 s after the timeout, or later with H2 or
 *       {@code one-phase}. Other connections to that server close after {@code answer-timeout}. Other databases are not
 *       delayed.
 *   <li>If a database is down at startup, the coordinator starts, and only the transactions that use this database
 *       fail.
 * </ul>
 */
@NullMarked
package io.coordkit.txn.twophase;

import org.jspecify.annotations.NullMarked;
