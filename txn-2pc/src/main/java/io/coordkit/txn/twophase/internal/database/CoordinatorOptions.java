package io.coordkit.txn.twophase.internal.database;

/**
 * The settings of a coordinator that change how it uses its connections.
 *
 * @param lazyBegin whether {@link XaDialect#start} sends nothing, if the server allows that. If the connection is lost,
 *     the first statement of the branch then fails
 * @param lastResourceOnMySql whether branches on MySQL may use {@link MySqlDecidingCommit}
 */
public record CoordinatorOptions(boolean lazyBegin, boolean lastResourceOnMySql) {
    static final CoordinatorOptions NONE = new CoordinatorOptions(false, false);
}
