package io.coordkit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.id.IdGenerator;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.spring.internal.PartsHealth;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.Servers;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;

/** What the health says while components cannot work. */
@Tag("slow")
@Tag("one-boot")
@Tag("extended")
class PartsHealthTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String NO_DATABASE_CHECK = "management.health.db.enabled=false";

    private final ApplicationContextRunner runner =
            new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(CoordkitAutoConfiguration.class));

    static String[] idsAndTccOn(String url) {
        return new String[] {
            "coordkit.ids.order.type=snowflake",
            "coordkit.ids.order.worker-store=" + url,
            "coordkit.ids.order.window=2s",
            "coordkit.ids.order.patience=1m",
            "coordkit.ids.invoice.type=segment",
            "coordkit.ids.invoice.store=" + url,
            "coordkit.ids.invoice.daily-digits=6",
            "coordkit.ids.invoice.patience=100ms",
            "coordkit.tcc.log=" + url,
            "coordkit.tcc.name=checkout",
            "coordkit.tcc.lease=2s"
        };
    }

    static void awaitTexts(Supplier<Object> report, String... texts) {
        Patiently.await(
                String.join(", ", texts),
                TIMEOUT,
                () -> Stream.of(texts).allMatch(report.get().toString()::contains));
    }

    @Test
    void withoutBootsDatabaseCheck_anOutageIsOnlyADetail_unlessAGroupIncludesCoordkit() {
        try (PostgreSqlServer server = PostgreSqlServer.start()) {
            String url = server.createDatabase("shop");
            runner.withPropertyValues(idsAndTccOn(url)).run(context -> {
                PartsHealth health = context.getBean(PartsHealth.class);
                server.kill9();
                assertThatThrownBy(context.getBean("invoiceIds", IdGenerator.class)::next)
                        .isInstanceOf(IdUnavailableException.class);
                awaitTexts(health::check, "Ids 'order'", "Ids 'invoice", "Coordinator '");
                assertThat(health.check().isUp()).isFalse();

                TestPropertyValues.of(NO_DATABASE_CHECK).applyTo(context);
                assertThat(health.check().isUp()).isTrue();
                assertThat(health.check().details()).containsKey("problems");

                TestPropertyValues.of("management.endpoint.health.group.readiness.include=ping, coordkit")
                        .applyTo(context);
                assertThat(health.check().isUp()).isFalse();
                TestPropertyValues.of("management.endpoint.health.group.readiness.include=ping")
                        .applyTo(context);
                assertThat(health.check().isUp()).isTrue();
                TestPropertyValues.of("management.endpoint.health.group.stores.include[0]=coordkit")
                        .applyTo(context);
                assertThat(health.check().isUp()).isFalse();
                server.restart();
            });
        }
    }

    @Test
    void replacedCoordinators_areReportedWithTheRemedy_alsoInTheApplicationsOwnKit() {
        String log = Servers.shared()
                .h2()
                .createDatabase("health" + UUID.randomUUID().toString().replace("-", ""));
        CoordkitConfig config = CoordkitConfig.fromMap(Map.of(
                "coordkit.tcc.log", log,
                "coordkit.tcc.name", "checkout",
                "coordkit.tcc.lease", "1s",
                "coordkit.two-phase.log", log,
                "coordkit.two-phase.name", "transfers",
                "coordkit.two-phase.lease", "1s"));
        runner.withPropertyValues(NO_DATABASE_CHECK)
                .withBean(Coordkit.class, () -> Coordkit.open(config))
                .run(context -> {
                    Coordkit twin = Coordkit.open(config);
                    try (twin) {
                        awaitTexts(
                                context.getBean(PartsHealth.class)::check, "'checkout/", "'transfers/", "its own name");
                        assertThat(context.getBean(PartsHealth.class).check().isUp())
                                .isFalse();
                    }
                });
    }

    @Test
    void refusedLockStore_isReportedWithTheRemedy_untilItIsCorrected() {
        try (RedisServer redis = RedisServer.start("--maxmemory", "100mb", "--maxmemory-policy", "allkeys-lru")) {
            redis.kill9();
            runner.withPropertyValues(
                            "coordkit.locks.uri=" + redis.uri(), "coordkit.locks.lazy=true", NO_DATABASE_CHECK)
                    .run(context -> {
                        PartsHealth health = context.getBean(PartsHealth.class);
                        redis.restart();
                        awaitTexts(health::check, "Locks: ", "noeviction");
                        assertThat(health.check().isUp()).isFalse();

                        redis.command("CONFIG", "SET", "maxmemory-policy", "noeviction");
                        Patiently.await("health", TIMEOUT, () -> health.check().isUp());
                    });
        }
    }
}
