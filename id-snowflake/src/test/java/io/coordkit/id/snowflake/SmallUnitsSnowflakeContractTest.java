package io.coordkit.id.snowflake;

import io.coordkit.id.IdGenerator;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.id.IdGeneratorContract;

/** With 128 IDs per millisecond most callers have to wait. */
class SmallUnitsSnowflakeContractTest extends IdGeneratorContract {
    @Override
    protected IdGenerator open(String tag) {
        return SnowflakeIds.fixedWorker(
                tag, 31, SnowflakeOptions.DEFAULTS.withLayout(SnowflakeLayout.JAVASCRIPT), CoordObserver.NONE);
    }
}
