package io.coordkit.txn;

import java.sql.Connection;

/**
 * Lets the body of a two-phase commit transaction write to databases and enlist remote participants. Cannot be used
 * after the body has returned. Thread-safe, but each connection is for one thread at a time.
 */
public interface TwoPhaseTransaction {

    /** The transaction's global ID. */
    String gid();

    /**
     * Returns the connection to a database in this transaction. Every call for the same database returns the same
     * connection.
     *
     * <p>The coordinator ends the transaction. So the connection rejects {@code commit}, {@code rollback} and
     * {@code unwrap} with an {@code SQLException}. It also rejects statements that commit by themselves, such as DDL on
     * MySQL. Its {@code close} does nothing. After the body has returned, the connection and everything made from it
     * fail with an {@code SQLException}.
     *
     * @param resource the name under which the database is registered
     * @throws IllegalArgumentException if no database of that name is registered
     * @throws TxnException if the database does not answer, or all its connections stay in use
     */
    Connection connection(String resource);

    /**
     * Declares that this transaction only reads in that database. Call this before {@link #connection}. The branch in
     * that database then ends as soon as it has voted. It keeps no locks until the decision, forces nothing to disk,
     * and takes no part in the second phase.
     *
     * <p>PostgreSQL, MySQL and MariaDB reject writes and {@code SELECT ... FOR UPDATE} in such a branch with an
     * {@code SQLException}. H2 allows them, and then prepares and commits the branch like any other branch.
     *
     * @param resource the name under which the database is registered
     * @throws IllegalArgumentException if no database of that name is registered
     * @throws IllegalStateException if the transaction has already used that database
     */
    void readOnly(String resource);

    /**
     * Adds a branch on a remote participant. The participant does its work when the coordinator tells it to prepare.
     *
     * @param request passed to the participant's prepare, commit and rollback; at most 1 MiB when written
     * @return the branch ID
     * @throws IllegalArgumentException if no participant of that name is registered, or the request is too large
     */
    <Q> String enlist(ParticipantType<Q, Void> participant, Q request);
}
