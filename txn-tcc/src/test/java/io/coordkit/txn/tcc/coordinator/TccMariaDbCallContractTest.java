package io.coordkit.txn.tcc.coordinator;

import io.coordkit.txn.spi.TxnLog;

class TccMariaDbCallContractTest extends TccCallContractTest {
    private final TccCoordinatorContractTest onMariaDb = new TccMariaDbCoordinatorContractTest();

    @Override
    protected TxnLog openLog() {
        return onMariaDb.openLog();
    }
}
