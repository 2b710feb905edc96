package io.coordkit.lock.redis;

import io.coordkit.testkit.lock.fault.FaultStore;
import io.coordkit.testkit.lock.fault.LockFault;
import io.coordkit.testkit.lock.fault.LockFaultSuite;
import io.coordkit.testkit.lock.fault.LockFaults;
import io.coordkit.testkit.server.FakedClock;
import io.coordkit.testkit.server.RedisServer;
import java.util.List;
import org.junit.jupiter.api.Tag;

/**
 * One Redis whose wall clock is set, by which it counts TTLs. A step forward frees locks at once; a step back keeps
 * those of dead holders longer.
 */
@Tag("extended")
class RedisClockFaultTest extends LockFaultSuite {

    @Override
    protected FaultStore startStore() {
        FakedClock clock = FakedClock.right();
        return new RedisFaultStore(RedisServer.startUnder(clock), List.of(clock));
    }

    @Override
    protected List<LockFault> faults() {
        return List.of(LockFaults.clocksForward("the server", 1, true), LockFaults.clocksBack("the server", 1, true));
    }

    @Override
    protected String lockName() {
        return "lock-redis";
    }
}
