package io.coordkit.txn.tcc.coordinator;

import io.coordkit.testkit.txn.CallContract;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.TxnLog;
import java.time.Duration;
import java.util.Map;

class TccCallContractTest extends CallContract {
    private final TccCoordinatorContractTest onH2 = new TccCoordinatorContractTest();

    @Override
    protected TxnLog openLog() {
        return onH2.openLog();
    }

    @Override
    protected Tcc openCoordinator(String name, Duration lease, TxnLog log, Map<String, BranchEndpoint> participants) {
        return onH2.openCoordinator(name, lease, log, participants);
    }
}
