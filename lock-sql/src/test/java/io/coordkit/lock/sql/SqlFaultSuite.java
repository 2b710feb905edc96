package io.coordkit.lock.sql;

import io.coordkit.testkit.lock.fault.FaultStore;
import io.coordkit.testkit.lock.fault.LockFault;
import io.coordkit.testkit.lock.fault.LockFaultSuite;
import io.coordkit.testkit.lock.fault.LockFaults;
import io.coordkit.testkit.server.SqlServer;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Runs the fault suite on one database server that keeps its data. */
abstract class SqlFaultSuite extends LockFaultSuite {
    private final String database;
    private final Supplier<SqlServer> startServer;

    SqlFaultSuite(String database, Supplier<SqlServer> startServer) {
        this.database = database;
        this.startServer = startServer;
    }

    @Override
    protected FaultStore startStore() {
        return SqlFaultStore.on(startServer.get());
    }

    @Override
    protected List<LockFault> faults() {
        return Stream.concat(Stream.of(LockFaults.SERVERS_STOPPED), LockFaults.OF_ONE_SERVER.stream())
                .filter(fault -> !fault.equals(LockFaults.SERVERS_EMPTIED))
                .toList();
    }

    @Override
    protected Map<String, String> impossible() {
        return Map.of(
                LockFaults.SERVERS_EMPTIED.name(),
                "a server without its databases refuses all connections until an administrator has restored them");
    }

    @Override
    protected String lockName() {
        return "lock-sql, " + database;
    }
}
