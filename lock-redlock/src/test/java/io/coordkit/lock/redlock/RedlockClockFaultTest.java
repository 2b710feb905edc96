package io.coordkit.lock.redlock;

import io.coordkit.testkit.lock.fault.FaultStore;
import io.coordkit.testkit.lock.fault.LockFault;
import io.coordkit.testkit.lock.fault.LockFaultSuite;
import io.coordkit.testkit.lock.fault.LockFaults;
import io.coordkit.testkit.server.FakedClock;
import io.coordkit.testkit.server.RedisServer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/**
 * Three nodes whose wall clocks are set. One wrong clock does no harm. If it is set forward, that node forgets its
 * votes, but the others keep theirs. After a clock rollback, that node counts as new and does not vote. If all clocks
 * are set forward together, the nodes forget a holder.
 */
@Tag("platform")
class RedlockClockFaultTest extends LockFaultSuite {
    @Override
    protected FaultStore startStore() {
        List<FakedClock> clocks = Stream.generate(FakedClock::right).limit(3).toList();
        return new RedlockFaultStore(
                clocks.stream().map(RedisServer::startUnder).toList(), clocks);
    }

    @Override
    protected List<LockFault> faults() {
        return List.of(
                LockFaults.clocksForward("one of three", 1, false),
                LockFaults.clocksBack("one of three", 1, false),
                LockFaults.clocksForward("all three", 3, true),
                LockFaults.clocksBack("all three", 3, true));
    }

    @Override
    protected String lockName() {
        return "lock-redlock, three nodes";
    }
}
