package io.coordkit.lock.redlock;

import io.coordkit.testkit.lock.BaseLine;
import io.coordkit.testkit.lock.LockProcessesContract;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.RegisterExtension;

class RedlockProcessesContractTest extends LockProcessesContract {
    @RegisterExtension
    static final BaseLine BASE_LINE = TestNodes.baseLine(() -> RedlockProcessesContractTest.nodes);

    private static TestNodes nodes;

    @BeforeAll
    static void start() {
        nodes = TestNodes.shared(
                3, RedlockOptions.DEFAULTS); // the processes use the defaults, since they only get a URI
    }

    @Override
    protected String uri() {
        return nodes.uri();
    }
}
