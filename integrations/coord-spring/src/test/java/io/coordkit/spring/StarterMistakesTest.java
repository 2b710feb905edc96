package io.coordkit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.lock.Locks;
import io.coordkit.observe.CoordEvent;
import io.coordkit.observe.CoordObserver;
import io.coordkit.spring.internal.StoreHealth;
import io.lettuce.core.RedisClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.io.support.SpringFactoriesLoader;

/** What happens if the application is not set up correctly, or Redis is down. */
class StarterMistakesTest {
    private final ApplicationContextRunner runner =
            new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(CoordkitAutoConfiguration.class));

    static class Unlocked {
        @Locked("a")
        public void run() {}
    }

    static class Hidden {
        @Locked("a")
        private void lock() {}

        public void run() {
            lock();
        }
    }

    static class Fixed {
        @Locked("a")
        public final void run() {}
    }

    static class Shared {
        @Locked("a")
        public static void run() {}
    }

    @ParameterizedTest
    @ValueSource(classes = {Hidden.class, Fixed.class, Shared.class})
    void privateFinalAndStaticMethods_stopTheStart(Class<?> type) {
        runner.withPropertyValues("coordkit.locks.uri=memory:fixed")
                .withBean(type)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining("the method is private, final or static"));
    }

    @Test
    void lockedMethodWithoutALockStore_stopsTheStart() {
        runner.withBean(Unlocked.class)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("coordkit.locks.uri"));
    }

    @Test
    void misspeltProperty_stopsTheStart() {
        runner.withPropertyValues("coordkit.lock.uri=memory:shop")
                .run(context ->
                        assertThat(context).getFailure().rootCause().hasMessageContaining("coordkit.locks.uri"));
    }

    @Test
    void missingClient_isNamed() {
        runner.withPropertyValues("coordkit.locks.uri=app:redis")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining("spring-boot-starter-data-redis"));
    }

    @Test
    void missingDataSource_isNamed() {
        runner.withPropertyValues("coordkit.locks.uri=app:database")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContainingAll("spring-boot-starter-jdbc", "spring.datasource.url"));
    }

    @Test
    void lazyLocks_letTheApplicationStartWithoutRedis_andTheOperatorSeesWhy() throws IOException {
        List<String> backends = new CopyOnWriteArrayList<>();
        try (Socket reserved = new Socket()) { // refuses connections, because it does not listen
            reserved.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            String address = "redis://127.0.0.1:" + reserved.getLocalPort();
            runner.withBean("ordersRedis", RedisClient.class, () -> RedisClient.create(address))
                    .withBean(CoordObserver.class, () -> new BackendsSeen(backends))
                    .withPropertyValues("coordkit.locks.uri=app:ordersRedis", "coordkit.locks.lazy=true")
                    .run(context -> {
                        assertThat(context).hasNotFailed();
                        assertThat(backends).containsExactly("redis");
                        LockClient locks = context.getBean(LockClient.class);
                        assertThatThrownBy(() -> locks.mutex("a").tryAcquire())
                                .isInstanceOf(LockUnreachableException.class);
                        assertThat(context.getBean(StoreHealth.class).check().isUp())
                                .isFalse();
                        assertThat(new CoordkitEndpoint(context).show())
                                .hasEntrySatisfying(
                                        "locks", message -> assertThat(message).isInstanceOf(String.class))
                                .containsEntry("ids", List.of());
                    });
        }
    }

    /** Remembers for which backends it was created. */
    private record BackendsSeen(List<String> names) implements CoordObserver {
        @Override
        public void on(CoordEvent event) {}

        @Override
        public CoordObserver forBackend(String backend) {
            names.add(backend);
            return this;
        }
    }

    @Test
    void severalLockClients_letTheApplicationStart() {
        runner.withConfiguration(AutoConfigurations.of(IntegrationAutoConfiguration.class))
                .withBean("first", LockClient.class, () -> Locks.open("memory:first"))
                .withBean("second", LockClient.class, () -> Locks.open("memory:second"))
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    assertThat(new CoordkitEndpoint(context).show()).doesNotContainKey("locks");
                });
    }

    @Test
    void failedStart_showsTheMessageOfCoordkit() {
        assertThat(SpringFactoriesLoader.forDefaultResourceLocation()
                        .load(FailureAnalyzer.class, (type, name, failure) -> {}))
                // Some of Spring's need classes that are not here. Spring Boot skips them.
                .filteredOn(analyzer -> analyzer.getClass().getName().startsWith("io.coordkit."))
                .map(analyzer -> analyzer.analyze(new BeanCreationException(
                        "coordkitLocks", new ConfigurationException("Set coordkit.locks.uri"))))
                .filteredOn(Objects::nonNull)
                .map(FailureAnalysis::getDescription)
                .contains("Set coordkit.locks.uri");
    }
}
