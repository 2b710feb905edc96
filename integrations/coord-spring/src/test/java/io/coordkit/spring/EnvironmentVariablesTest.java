package io.coordkit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Spring Boot's relaxed binding, for all settings. */
class EnvironmentVariablesTest {
    private static final Map<String, Object> FILE = Map.of(
            "coordkit.ids.order-item.type", "segment",
            "coordkit.tcc.participants.stock-eu", "grpc://stock:7002",
            "coordkit.two-phase.databases.shop_eu.user", "shop");

    private static StandardEnvironment environment(Map<String, Object> variables, Map<String, Object> file) {
        StandardEnvironment environment = new StandardEnvironment();
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        environment.getPropertySources().replace(name, new SystemEnvironmentPropertySource(name, variables));
        environment.getPropertySources().addLast(new MapPropertySource("file", file));
        return environment;
    }

    @ParameterizedTest
    @CsvSource({
        "COORDKIT_IDS_ORDERITEM_USER, coordkit.ids.order-item.user",
        "COORDKIT_IDS_ORDER_ITEM_USER, coordkit.ids.order-item.user",
        "COORDKIT_IDS_ORDERITEM_FLOOR_USER, coordkit.ids.order-item.floor.user",
        "COORDKIT_IDS_ORDER_ITEM_FLOOR_PASSWORD_FILE, coordkit.ids.order-item.floor.password-file",
        "COORDKIT_IDS_ORDERITEM_WORKERSENTINELUSER, coordkit.ids.order-item.worker-sentinel-user",
        "COORDKIT_IDS_USER_WORKER_STORE, coordkit.ids.user.worker-store",
        "COORDKIT_LOCKS_KEYPREFIX, coordkit.locks.key-prefix",
        "COORDKIT_TWO_PHASE_LOG, coordkit.two-phase.log",
        "COORDKIT_TWOPHASE_DATABASES_SHOPEU_JDBCURL, coordkit.two-phase.databases.shop_eu.jdbc-url",
        "COORDKIT_TCC_PARTICIPANTS_STOCKEU, coordkit.tcc.participants.stock-eu",
        "COORDKIT_TCC_PARTICIPANTS_STOCK_EU, coordkit.tcc.participants.stock-eu",
        "COORDKIT_TCC_PARTICIPANTS_PAYMENT, coordkit.tcc.participants.payment"
    })
    void variable_setsOneKey(String variable, String key) {
        Map<String, Object> expected = new HashMap<>(FILE);
        expected.put(key, "value");
        assertThat(SettingSource.read(environment(Map.of(variable, "value"), FILE)))
                .isEqualTo(expected);
    }

    @Test
    void variableForTheName_onlyOverrides() {
        Map<String, Object> variables = Map.of("COORDKIT_NAME", "pod-7");
        assertThat(SettingSource.read(environment(variables, Map.of("coordkit.tcc.name", "${COORDKIT_NAME}"))))
                .isEqualTo(Map.of("coordkit.tcc.name", "pod-7"));
        assertThat(SettingSource.read(environment(variables, Map.of("coordkit.name", "orders"))))
                .isEqualTo(Map.of("coordkit.name", "pod-7"));
    }

    @Test
    void variables_addNoTags_unlessTheyAreSettingsOfANewOne() {
        Map<String, Object> variables = Map.of(
                "COORDKIT_IDS_ORDERITEM_USER", "shop",
                "COORDKIT_IDS_SERVICE_HOST", "of another program",
                "COORDKIT_IDS_INVOICE_TYPE", "segment");
        assertThat(SettingSource.tags(environment(variables, FILE))).containsExactly("invoice", "order-item");
    }

    @Test
    void valuesAndNamesInFiles_mayHaveSpringsForms() {
        Map<String, Object> file = Map.of(
                "coordkit.enabled", "true",
                "coordkit.locks.ttl", "${ttl:20s}",
                "coordkit.locks.fair", "on",
                "coordkit.locks.require[0]", "FENCED",
                "coordkit.locks.require[1]", "FAIR",
                "coordkit.twoPhase.passwordFile", "/run/secret",
                "coordkit.ids[shop.order].type", "segment");
        assertThat(SettingSource.read(environment(Map.of(), file)))
                .isEqualTo(Map.of(
                        "coordkit.locks.ttl", "PT20S",
                        "coordkit.locks.fair", "true",
                        "coordkit.locks.require", "FENCED,FAIR",
                        "coordkit.two-phase.password-file", "/run/secret",
                        "coordkit.ids.shop.order.type", "segment"));
    }
}
