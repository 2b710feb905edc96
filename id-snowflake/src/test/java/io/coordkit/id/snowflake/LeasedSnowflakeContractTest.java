package io.coordkit.id.snowflake;

import io.coordkit.id.IdGenerator;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.WorkerLeases;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.id.IdGeneratorContract;
import io.coordkit.testkit.id.MemoryWorkers;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class LeasedSnowflakeContractTest extends IdGeneratorContract {
    // A long window and a long maximum wait, because a busy machine may delay a renewal.
    private static final SnowflakeOptions OPTIONS = SnowflakeOptions.DEFAULTS
            .withWindow(Duration.ofSeconds(10))
            .withBorrow(Duration.ofMillis(500))
            .withPatience(Duration.ofMinutes(1));
    private static final WorkerLeaseSource SOURCE = WorkerLeases.on(new MemoryWorkers(InstantSource.system()));

    LeasedSnowflakeContractTest() {
        super("contract");
    }

    @Override
    protected IdGenerator open(String tag) {
        return SnowflakeIds.leased(tag, SOURCE, OPTIONS, CoordObserver.NONE);
    }
}
