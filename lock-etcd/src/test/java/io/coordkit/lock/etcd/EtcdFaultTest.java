package io.coordkit.lock.etcd;

import io.coordkit.testkit.lock.fault.FaultStore;
import io.coordkit.testkit.lock.fault.LockFault;
import io.coordkit.testkit.lock.fault.LockFaultSuite;
import io.coordkit.testkit.lock.fault.LockFaults;
import io.coordkit.testkit.server.EtcdServer;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/** One etcd that keeps its data. */
@Tag("extended")
class EtcdFaultTest extends LockFaultSuite {

    @Override
    protected FaultStore startStore() {
        return new EtcdFaultStore(EtcdServer.startCluster(1));
    }

    @Override
    protected List<LockFault> faults() {
        return Stream.concat(
                        Stream.of(LockFaults.NONE_FAIR, LockFaults.SERVERS_STOPPED), LockFaults.OF_ONE_SERVER.stream())
                .toList();
    }

    @Override
    protected Map<String, String> impossible() {
        return Map.of(
                "clock of the server an hour forward or back",
                "etcd counts leases by its monotonic clock, and a Go program reads clocks without a library to replace");
    }

    @Override
    protected String lockName() {
        return "lock-etcd";
    }
}
