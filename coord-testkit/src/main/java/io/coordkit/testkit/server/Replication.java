package io.coordkit.testkit.server;

/** What an operator does with a primary and its replica, on one kind of database. */
interface Replication {

    /** Lets the application use a database, and returns the administrator's URL with the application's account. */
    String grantAccess(SqlServer primary, String database, String url);

    /** Waits until the replica has applied all that the primary has committed. */
    void awaitReplicated(SqlServer primary, SqlServer replica);

    /** Stops the replica from receiving changes. */
    void stall(SqlServer replica);

    /** Undoes {@link #stall}. */
    void resume(SqlServer replica, SqlServer primary);

    /** Returns when the replica follows a restarted primary as it did before. */
    void afterRestart(SqlServer primary, SqlServer replica);

    /** Whether a commit is waiting for the replica. */
    boolean hasWaitingCommit(SqlServer primary);

    /** Makes the replica a primary, after it has applied all that it has received. */
    void promote(SqlServer replica);

    /** Keeps a promoted server from following its old primary again after a restart. */
    void forgetPrimary(SqlServer promoted);

    /** Makes the primary read-only, and waits for the replica. The application keeps its connections. */
    void demote(SqlServer primary, SqlServer replica);

    /** Cuts the application off from the primary as the manual says, and waits for the replica. */
    void fence(SqlServer primary, SqlServer replica);

    /** Makes a fenced server a replica, and waits until it has caught up. */
    void rejoin(SqlServer fenced, SqlServer primary);
}
