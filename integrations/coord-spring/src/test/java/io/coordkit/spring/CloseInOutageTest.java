package io.coordkit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.id.IdGenerator;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.testkit.server.TcpProxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;

/**
 * The starter and a Coordkit instance from settings close in time while their database is silent. They share one wait.
 */
@Tag("one-boot")
@Tag("extended")
class CloseInOutageTest {
    /** Five times the promised 15 s. */
    private static final Duration IN_TIME = Duration.ofSeconds(75);

    private static Map<String, String> allParts() {
        Map<String, String> settings = new HashMap<>(Map.of(
                "coordkit.locks.uri",
                "memory:close-in-outage",
                "coordkit.ids.order.type",
                "segment",
                "coordkit.ids.event.type",
                "snowflake",
                "coordkit.ids.event.window",
                "2s"));
        List.of(
                        "ids.order.store",
                        "ids.event.worker-store",
                        "tcc.log",
                        "two-phase.log",
                        "sagas.database",
                        "outbox.database")
                .forEach(key -> settings.put("coordkit." + key, "app:database"));
        return settings;
    }

    @Test
    void allPartsCloseInTime_andLocksInAHealthyStoreAreReleased() {
        SqlServer server = Servers.shared().postgreSql();
        try (HikariDataSource pool = new HikariDataSource();
                TcpProxy network = TcpProxy.to(server.port())) {
            pool.setJdbcUrl(server.createDatabase("close_in_outage").replace(server.address(), network.address()));
            pool.setConnectionTimeout(IN_TIME.multipliedBy(2).toMillis());
            Coordkit kit = Coordkit.open(CoordkitConfig.fromMap(allParts()).withClients(Map.of("database", pool)));
            application(pool).run(context -> {
                List<IdGenerator> ids = List.of(kit.ids("order"), context.getBean("orderIds", IdGenerator.class));
                List<Hold> holds = List.of(
                        kit.locks().mutex("kit").acquire(IN_TIME),
                        context.getBean(LockClient.class).mutex("starter").acquire(IN_TIME));
                holds.forEach(hold -> hold.onLost(hold::close));
                network.cut();

                assertThat(CompletableFuture.allOf(close("kit", kit::close), close("starter", context::close)))
                        .succeedsWithin(IN_TIME);

                Patiently.await(
                        "the locks are released", IN_TIME, () -> holds.stream().noneMatch(Hold::isHeld));
                ids.forEach(each -> assertThatThrownBy(each::next).isInstanceOf(IdUnavailableException.class));
            });
        }
    }

    private static ApplicationContextRunner application(DataSource pool) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        CoordkitAutoConfiguration.class,
                        ParticipantAutoConfiguration.class,
                        SagaAutoConfiguration.class,
                        OutboxAutoConfiguration.class))
                .withInitializer(context -> TestPropertyValues.of(allParts()).applyTo(context))
                .withBean(ShutdownTest.Stock.class)
                .withBean("database", DataSource.class, () -> pool, bean -> bean.setDestroyMethodName(""))
                .withBean(DataSourceTransactionManager.class, () -> new DataSourceTransactionManager(pool));
    }

    private static CompletableFuture<Void> close(String what, Runnable close) {
        long began = System.nanoTime();
        return CompletableFuture.runAsync(close, task -> new Thread(task).start())
                .thenRun(() -> System.out.println(
                        "The " + what + " closed in " + Duration.ofNanos(System.nanoTime() - began)));
    }
}
