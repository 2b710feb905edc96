package io.coordkit.internal.sql;

/**
 * How a server differs from an ordinary one of its kind. A client asks once, at its first connection.
 *
 * @param isGalera whether the server is a node of a Galera cluster. A row lock then holds only on its own node. Two
 *     transactions on different nodes conflict only if both change the same row, and one of them is rolled back
 * @param freshReads makes each statement and transaction see all earlier commits, also those of other nodes
 * @param ownWrites lifts limits that would refuse Coordkit's own statements. It must not apply to the application's code
 */
public record ServerTraits(boolean isGalera, StatementSetting freshReads, StatementSetting ownWrites) {
    public static final ServerTraits ORDINARY = new ServerTraits(false, StatementSetting.NONE, StatementSetting.NONE);
}
