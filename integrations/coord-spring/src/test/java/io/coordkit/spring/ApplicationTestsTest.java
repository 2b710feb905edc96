package io.coordkit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.id.IdGenerator;
import io.coordkit.lock.Hold;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;
import org.springframework.util.ClassUtils;

/** What the starter offers for the tests of an application. */
class ApplicationTestsTest {

    static class Stock {
        @Locked("sku:#{#sku}")
        public String sell(String sku, @Nullable Hold hold) {
            return Objects.requireNonNull(hold).name();
        }
    }

    /** Has no auto-configuration, like a slice. */
    @Configuration(proxyBeanMethods = false)
    @Import(Stock.class)
    static class Application {}

    @SpringBootTest(
            classes = Application.class,
            properties = {
                "spring.main.web-application-type=none",
                "coordkit.locks.uri=app:missing",
                "coordkit.ids.order.type=snowflake",
                "coordkit.ids.order.worker-store=app:missing",
                "coordkit.ids.order-item.type=segment"
            })
    @InMemoryLocksAndIds
    static class Slice {
        @Autowired
        @Nullable
        Stock stock;

        @Autowired
        @Qualifier("order")
        @Nullable
        IdGenerator ids;
    }

    @ImportAutoConfiguration(CoordkitAutoConfiguration.class)
    static class WithTheStarter extends Slice {}

    @TestPropertySource(properties = "coordkit.enabled=false")
    static class SwitchedOff extends WithTheStarter {}

    @ParameterizedTest
    @ValueSource(classes = {Slice.class, WithTheStarter.class, SwitchedOff.class})
    void inMemory_needsNoneOfTheConfiguredStores(Class<? extends Slice> type) throws Exception {
        Slice test = type.getDeclaredConstructor().newInstance();
        TestContextManager manager = new TestContextManager(type);
        manager.prepareTestInstance(test);
        try {
            assertThat(Objects.requireNonNull(test.stock).sell("4711", null)).isEqualTo("sku:4711");
            IdGenerator ids = Objects.requireNonNull(test.ids);
            assertThat(ids.tag()).isEqualTo("order");
            assertThat(ids.next()).isPositive().isLessThan(ids.next());
            assertThat(manager.getTestContext().getApplicationContext().getBeansOfType(CoordkitAutoConfiguration.class))
                    .hasSize(type == Slice.class ? 0 : 1);
        } finally {
            manager.getTestContext().markApplicationContextDirty(null);
        }
    }

    private static Class<?>[] allAutoConfigurations() {
        ClassLoader loader = ApplicationTestsTest.class.getClassLoader();
        return ImportCandidates.load(AutoConfiguration.class, loader).getCandidates().stream()
                .filter(name -> name.startsWith("io.coordkit."))
                .map(name -> ClassUtils.resolveClassName(name, loader))
                .toArray(Class<?>[]::new);
    }

    @Test
    void switchedOff_opensNothing_andLockedMethodsDoNotRun() {
        new WebApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(allAutoConfigurations()))
                .withBean(Stock.class)
                .withBean(SimpleMeterRegistry.class)
                .withPropertyValues(
                        "coordkit.enabled=false",
                        "management.endpoints.web.exposure.include=coordkit",
                        "coordkit.locks.uri=app:missing",
                        "coordkit.ids.order.store=app:missing",
                        "coordkit.tcc.log=app:missing",
                        "coordkit.two-phase.log=app:missing",
                        "coordkit.outbox.database=app:missing",
                        "coordkit.sagas.database=app:missing",
                        "coordkit.http.secret=0123456789abcdef")
                .run(context -> {
                    assertThatThrownBy(() -> context.getBean(Stock.class).sell("4711", null))
                            .isInstanceOf(ConfigurationException.class)
                            .hasMessageContainingAll("sku:4711", "coordkit.enabled");
                    assertThat(context.getBeanDefinitionNames())
                            .as("beans whose auto-configuration lacks @ConditionalOnCoordkit")
                            .filteredOn(name -> name.matches("coordkit[A-Z].*|.*Ids") && !name.contains("Locked"))
                            .containsOnly("coordkitThreads", "coordkitSwitchedOffLocks", "coordkitEntityIds");
                });
    }
}
