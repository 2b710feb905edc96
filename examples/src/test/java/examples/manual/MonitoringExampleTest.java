package examples.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.lock.Hold;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Runs the example of docs/production/monitoring.md. */
class MonitoringExampleTest {
    @Test
    void aLostLock_raisesTheAlarm() throws Exception {
        BlockingQueue<String> alarms = new LinkedBlockingQueue<>();
        CoordkitConfig config = CoordkitConfig.fromMap(
                Map.of("coordkit.locks.uri", "memory:alerts-" + UUID.randomUUID(), "coordkit.locks.ttl", "PT1S"));
        try (Coordkit kit = Coordkit.open(config, MonitoringExample.alerting(alarms::add));
                Hold hold = kit.locks().mutex("sku:4711").acquire(Duration.ofSeconds(10))) {
            kit.locks().admin().forceReleaseImmediately(hold.name(), "for the test");
            assertThat(alarms.poll(20, TimeUnit.SECONDS)).startsWith("Lock 'sku:4711' was lost: ");
        }
    }
}
