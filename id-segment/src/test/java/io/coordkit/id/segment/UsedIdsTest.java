package io.coordkit.id.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.id.IdGenerator;
import io.coordkit.id.internal.UsedIds;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A running generator learns that lower IDs are in use. */
class UsedIdsTest {
    @ParameterizedTest
    @CsvSource({"strict, table, id-generator", "striped, table, auto-increment", "striped, databases, 4"})
    void prefetchedIdsAreDropped_andTheCounterJumps(String mode, String key, String value) {
        Map<String, String> settings = new HashMap<>();
        settings.put("coordkit.ids.order.type", "segment");
        settings.put(
                "coordkit.ids.order.store", "jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0;DB_CLOSE_DELAY=-1");
        settings.put("coordkit.ids.order.mode", mode);
        settings.put("coordkit.ids.order." + key, value);
        try (Coordkit kit = Coordkit.open(CoordkitConfig.fromMap(settings))) {
            IdGenerator ids = kit.ids("order");
            assertThat(ids.next()).isOne();

            UsedIds.skip(ids, () -> 8_000_000_000L);

            assertThat(ids.next()).isEqualTo(8_000_000_001L);
        }
    }
}
