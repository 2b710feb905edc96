package io.coordkit.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.config.Settings;
import io.coordkit.console.internal.section.LiveParts;
import io.coordkit.console.internal.section.SectionQuery;
import io.coordkit.console.internal.section.SectionRow;
import io.coordkit.ctl.TestStore.Kind;
import io.coordkit.id.IdText;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.internal.IdStores;
import io.coordkit.id.snowflake.SnowflakeIds;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.Servers;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands {@code id}, and the same sections inside an application. */
@CoordkitServers
@Tag("extended")
class IdCommandsTest {
    private static final String TAG = "coordkit.ids.order.";

    private static Map<String, String> settings(TestStore store, String... pairs) {
        Map<String, String> settings = new HashMap<>(Map.of("coordkit.key-prefix", store.prefix()));
        for (int i = 0; i < pairs.length; i += 2) {
            settings.put(TAG + pairs[i], pairs[i + 1]);
        }
        return settings;
    }

    private static Coordkit start(Map<String, String> settings) {
        return Patiently.open(() -> Coordkit.open(CoordkitConfig.fromMap(settings)));
    }

    private static String json(Map<String, String> settings, String command) {
        return LockCommandsTest.read(settings, "id", command, "-o", "json")
                .expect(ExitCode.DONE)
                .out();
    }

    private static SectionRow live(Coordkit kit, String section) throws InterruptedException {
        return io.coordkit.console.internal.LiveSections.of(LiveParts.of(kit)).stream()
                .filter(each -> each.name().equals(section))
                .findFirst()
                .orElseThrow()
                .list(new SectionQuery(Map.of(), "", 10))
                .rows()
                .get(0);
    }

    private static void assertCreatesNothing(TestStore store, Map<String, String> settings, String command)
            throws Exception {
        String before = store.contents().call();
        Ctl run = LockCommandsTest.read(settings, "id", command);
        assertThat(run.err() + run.out()).containsAnyOf("none found", "does not exist");
        assertThat(store.contents().call()).isEqualTo(before);
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS", "ETCD", "ZOOKEEPER", "POSTGRESQL"})
    void workers_areShownWithoutAnyWrite(Kind kind) throws Exception {
        TestStore store = TestStore.of(kind, Servers.shared());
        Map<String, String> settings = settings(store, "type", "snowflake", "worker-store", store.uri());
        assertCreatesNothing(store, settings, "workers");

        Settings own = new Settings("", settings)
                .below("coordkit.ids.order")
                .withDefaults(Map.of("worker-key-prefix", store.prefix()));
        try (WorkerLeaseSource source = Patiently.open(() -> IdStores.alone().workers(store.uri(), own))) {
            int worker = source.acquire("order", 1024, Duration.ofHours(1)).worker();
            settings.put(TAG + "worker-store", store.reader().call());
            String before = store.contents().call();

            assertThat(json(settings, "workers"))
                    .contains(
                            "\"worker\":" + worker + ",",
                            "\"held\"",
                            "." + ProcessHandle.current().pid() + ".");
            assertThat(store.contents().call()).isEqualTo(before);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"id-generator", "leaf-alloc", "auto-increment", "group", "etcd", "redis"})
    void ranges_showTheIdThatTheStoreAllocatesNext(String kind) throws Exception {
        TestStore store = TestStore.of(kind.equals("etcd") ? Kind.ETCD : Kind.POSTGRESQL, Servers.shared());
        String key = kind.equals("redis") ? "floor" : "store";
        Map<String, String> settings = settings(store, "type", "segment", key, store.uri(), "step", "100");
        switch (kind) {
            case "redis" -> settings.put(TAG + "store", Servers.shared().redis().uri());
            case "group" -> settings.put(TAG + "databases", "2");
            case "etcd" -> {}
            default -> settings.put(TAG + "table", kind);
        }
        assertCreatesNothing(store, settings, "ranges");

        Settings own = new Settings("", settings)
                .below("coordkit.ids.order")
                .withDefaults(Map.of("key-prefix", store.prefix()));
        try (RangeAllocator ranges = Patiently.open(() -> IdStores.alone().ranges(own.requireText("store"), own))) {
            ranges.allocate("order");
            settings.put(TAG + key, store.reader().call());

            assertThat(json(settings, "ranges"))
                    .contains("\"next\":" + ranges.allocate("order").from() + ",", "\"step\":100")
                    .doesNotContain("attention");
        }
    }

    @Test
    void dailyIds_showWhatIsLeftToday_andWhatTheApplicationHasFetched() throws Exception {
        TestStore store = TestStore.of(Kind.H2, Servers.shared());
        Map<String, String> settings =
                settings(store, "type", "segment", "store", store.uri(), "daily-digits", "4", "step", "9500");
        settings.put(
                TAG + "zone",
                ZoneOffset.ofHours(12 - LocalTime.now(ZoneOffset.UTC).getHour()).getId()); // noon
        try (Coordkit kit = start(settings)) {
            long id = kit.ids("order").next();

            assertThat(json(settings, "ranges")).contains("\"next\":9501,\"left\":499,", "Less than a tenth");
            assertThat(live(kit, "ranges").cells()).containsEntry("left", 499L);
            assertThat(live(kit, "ids").cells()).containsEntry("fetched", 9499L);
            assertThat(Ctl.with(settings, "id", "decode", Long.toString(id), "-o", "json")
                            .out())
                    .contains("\"number\":1}");
        }
    }

    @Test
    void decode_takesTheLayoutFromTheSettings_andReadsTextIds() throws Exception {
        Map<String, String> settings = Map.of(
                TAG + "type",
                "snowflake",
                TAG + "worker",
                "37",
                TAG + "layout",
                "twitter",
                TAG + "epoch",
                "2020-01-01T00:00:00Z");
        try (Coordkit kit = start(settings)) {
            SnowflakeIds ids = (SnowflakeIds) kit.ids("order");
            long id = ids.next();
            for (String text : List.of(
                    Long.toString(id),
                    IdText.base62().withPrefix("ord_").encode(id),
                    IdText.base62().withCheckDigit().encode(id),
                    IdText.crockford32().withCheckDigit().encode(id))) {
                assertThat(Ctl.with(settings, "id", "decode", text, "-o", "json")
                                .expect(ExitCode.DONE)
                                .out())
                        .contains(
                                "\"" + id + "\"", ids.inspect(id).time().toString(), "\"datacenter\":1,\"machine\":5");
            }
            assertThat(json(settings, "ls")).contains(ids.expiresAt().toString());
            assertThat(live(kit, "ids").cells()).containsEntry("worker", 37);
        }
        assertThat(Ctl.run("id", "decode", "4096", "--layout", "javascript").out())
                .contains("2024-01-01T00:00:00.001Z");
        for (String wrong : List.of("", "9223372036854775808", "ord_abc", "zzzzzzzzzzz")) {
            Ctl.run("id", "decode", wrong).expect(ExitCode.CALLED_WRONGLY);
        }
    }
}
