package io.coordkit.internal.sql;

/**
 * How a server differs from an ordinary one of its kind. A client asks once, at its first connection.
 *
 * @param cluster the kind of cluster, if other nodes accept writes too
 * @param freshReads makes each statement and transaction see all earlier commits, also those of other nodes
 * @param ownWrites lifts limits that would reject Coordkit's own statements. It must not apply to the application's
 *     code
 * @param startsByStatement whether {@code START TRANSACTION} is safe, and saves the round trips that switch auto-commit
 */
public record ServerTraits(
        Cluster cluster, StatementSetting freshReads, StatementSetting ownWrites, boolean startsByStatement) {
    public static final ServerTraits ORDINARY =
            new ServerTraits(Cluster.NONE, StatementSetting.NONE, StatementSetting.NONE, false);

    public enum Cluster {
        NONE,
        GALERA,
        /** Group Replication with several primaries. */
        MYSQL_GROUP
    }

    /**
     * Whether a row lock holds only on its own node. Two transactions on different nodes then conflict only if both change
     * the same row, and one of them is rolled back.
     */
    public boolean hasSeveralWriters() {
        return cluster != Cluster.NONE;
    }
}
