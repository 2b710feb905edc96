package io.coordkit.txn.twophase.internal.database;

import io.coordkit.internal.framework.TransactionConnections;
import java.sql.Connection;
import java.sql.SQLException;

/** The isolation level of one session, for servers that take it before a branch begins. For one branch at a time. */
final class SessionLevel {
    private final Connection session;
    private volatile int usual = TransactionConnections.DEFAULT_ISOLATION;

    SessionLevel(Connection session) {
        this.session = session;
    }

    void beforeBranch(BranchMode mode) throws SQLException {
        if (mode.hasIsolation() && mode.isolation() != usual()) {
            session.setTransactionIsolation(mode.isolation());
        }
    }

    void afterBranch(BranchMode mode) throws SQLException {
        if (mode.hasIsolation() && mode.isolation() != usual()) {
            session.setTransactionIsolation(usual());
        }
    }

    private int usual() throws SQLException {
        if (usual == TransactionConnections.DEFAULT_ISOLATION) {
            usual = session.getTransactionIsolation();
        }
        return usual;
    }
}
