package io.coordkit.lock.sql;

import io.coordkit.lock.spi.LockBackend;
import io.coordkit.testkit.lock.LockBackendContract;
import io.coordkit.testkit.lock.OwnServers;
import io.coordkit.testkit.lock.OwnStore;
import io.coordkit.testkit.server.SqlServer;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Runs the lock contract on a database server. */
abstract class SqlLockContract extends LockBackendContract {
    private final TestDatabase database;
    private final Supplier<SqlServer> startServer;

    /**
     * @param shared the server for most rules
     * @param startServer starts another server, for the rules about outages
     */
    SqlLockContract(SqlServer shared, Supplier<SqlServer> startServer) {
        this.database = TestDatabase.on(shared);
        this.startServer = startServer;
    }

    @Override
    protected LockBackend openBackend() {
        return database.open();
    }

    @Override
    protected boolean queuesWaiters() {
        return database.url().startsWith("jdbc:postgresql:");
    }

    @Override
    protected boolean takesTurns() {
        return true;
    }

    @Override
    protected boolean queuesInOrder() {
        return queuesWaiters();
    }

    @Override
    protected void loseFromStore(String name) {
        database.delete(name);
    }

    @Override
    protected Optional<OwnStore> startOwnStore() {
        SqlServer server = startServer.get();
        TestDatabase own = TestDatabase.on(server);
        return Optional.of(new OwnServers<>(List.of(server), SqlServer::address, address -> own.open()));
    }
}
