package io.coordkit.samples.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.lock.Hold;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The example of docs/production/databases.md is the one compiled here, and it does what it says. */
class ProductionExampleTest {
    @Test
    void theExampleShown_isTheOneCompiledHere() throws Exception {
        List<String> shown = ShownCode.in(Path.of("../docs/production/databases.md"));
        assertThat(shown).hasSize(1);
        ShownCode.requireCompiled(shown.get(0), "ProductionExample.java", "alerts");
    }

    @Test
    void aLostLock_raisesTheAlarm() throws Exception {
        BlockingQueue<String> alarms = new LinkedBlockingQueue<>();
        CoordkitConfig config = CoordkitConfig.fromMap(
                Map.of("coordkit.locks.uri", "memory:alerts-" + UUID.randomUUID(), "coordkit.locks.ttl", "PT1S"));
        try (Coordkit kit = ProductionExample.open(config, alarms::add);
                Hold hold = kit.locks().mutex("sku:4711").acquire(Duration.ofSeconds(10))) {
            kit.locks().admin().forceReleaseImmediately(hold.name(), "for the test");
            assertThat(alarms.poll(20, TimeUnit.SECONDS)).startsWith("Lock 'sku:4711' was lost: ");
        }
    }
}
