package io.coordkit;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.config.Settings;
import io.coordkit.id.internal.IdStores;
import java.lang.reflect.Proxy;
import java.util.Map;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The facade for a user who has neither {@code txn-saga} nor {@code txn-outbox}, as on this class path. */
class MissingModulesTest {

    @Test
    void sagasAndMessages_nameTheirModuleAndSetting() {
        try (Coordkit kit = Coordkit.builder().build()) {
            assertThatIllegalStateException()
                    .isThrownBy(kit::sagas)
                    .withMessageContainingAll("txn-saga", "coordkit.sagas.database");
            assertThatIllegalStateException()
                    .isThrownBy(kit::outbox)
                    .withMessageContainingAll("txn-outbox", "coordkit.outbox.database");
            assertThatIllegalStateException()
                    .isThrownBy(() -> kit.inbox("billing"))
                    .withMessageContainingAll("inbox", "txn-outbox", "coordkit.outbox.database");
        }
    }

    @Test
    void partsThatTheKitLacks_nameTheirSetting_andCoordkitOn() {
        try (Coordkit kit = Coordkit.builder().build()) {
            Map<String, ThrowingCallable> uses = Map.of(
                    "coordkit.locks.uri", kit::locks,
                    "coordkit.ids.order.type", () -> kit.ids("order"),
                    "coordkit.tcc.log", kit::tcc,
                    "coordkit.two-phase.log", kit::twoPhase,
                    "coordkit.sagas.database", kit::sagas,
                    "coordkit.outbox.database", () -> kit.inbox("billing"));

            uses.forEach((setting, use) -> assertThatIllegalStateException()
                    .isThrownBy(use)
                    .withMessageContainingAll(setting, "Coordkit.on(dataSource)")
                    .withMessageNotContaining("builder"));
        }
    }

    @Test
    void partsOnADatabase_nameTheCoordinatesOfTheirModule() {
        DataSource unused = (DataSource) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {DataSource.class}, (proxy, method, arguments) -> {
                    throw new AssertionError("The database was asked: " + method);
                });
        try (Coordkit kit = Coordkit.on(unused).open()) {
            assertThatThrownBy(kit::locks).hasMessageContaining("io.coordkit:lock-sql");
            assertThatThrownBy(() -> kit.ids("order")).hasMessageContaining("io.coordkit:id-segment");
            assertThatThrownBy(kit::tcc).hasMessageContaining("io.coordkit:txn-tcc");
            assertThatThrownBy(kit::sagas).hasMessageContaining("io.coordkit:txn-saga");
            assertThatThrownBy(kit::outbox).hasMessageContaining("io.coordkit:txn-outbox");
        }
        assertThatThrownBy(Coordkit.on(unused).set("coordkit.locks.uri", "etcd://localhost:1")::open)
                .hasMessageContaining("io.coordkit:lock-etcd");
    }

    @Test
    void workerStoreWithoutAnyModule_namesTheModule_andListsNoSchemes() {
        assertThatThrownBy(() -> IdStores.alone().workers("jdbc:h2:mem:unused", Settings.NONE))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("Here you need io.coordkit:id-store-sql")
                .hasMessageNotContaining("schemes");
    }

    @ParameterizedTest
    @CsvSource({"coordkit.sagas.database, add txn-saga", "coordkit.outbox.database, add txn-outbox"})
    void settingWithoutItsModule_namesTheModule(String key, String remedy) {
        assertThatThrownBy(() -> Coordkit.open(CoordkitConfig.fromMap(Map.of(key, "jdbc:h2:mem:unused"))))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(remedy);
    }
}
