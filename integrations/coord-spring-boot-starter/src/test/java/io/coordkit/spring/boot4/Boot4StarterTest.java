package io.coordkit.spring.boot4;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.LockClient;
import io.coordkit.spring.Libraries;
import io.coordkit.spring.internal.RequiredBoot;
import io.coordkit.testkit.Patiently;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ConfigurableApplicationContext;

/** What this starter adds to coord-spring. */
class Boot4StarterTest {
    private final SpringApplication application = new SpringApplication(Application.class);

    @EnableAutoConfiguration
    static class Application {}

    @Test
    void healthIndicator_followsTheLockStore() {
        application.setWebApplicationType(WebApplicationType.NONE);
        try (ConfigurableApplicationContext context = application.run(
                "--" + Libraries.only(), "--coordkit.locks.uri=memory:health", "--coordkit.locks.ttl=3s")) {
            HealthIndicator indicator = context.getBean("coordkitHealthIndicator", HealthIndicator.class);
            Patiently.await(
                    "health",
                    Duration.ofMinutes(1),
                    () -> Status.UP.equals(requireNonNull(indicator.health()).getStatus()));

            context.getBean(LockClient.class).close();
            Patiently.await(
                    "the outage",
                    Duration.ofMinutes(1),
                    () -> Status.DOWN.equals(requireNonNull(indicator.health()).getStatus()));
            assertThat(requireNonNull(indicator.health()).getDetails()).containsKey("problems");
        }
    }

    @Test
    void anotherSpringBoot_isRejectedWithTheRightStarter() {
        assertThat(application.getInitializers())
                .filteredOn(RequiredBoot.class::isInstance)
                .map(RequiredBoot.class::cast)
                .singleElement()
                .satisfies(check -> assertThatThrownBy(() -> check.require("3.5.16"))
                        .hasMessageEndingWith("Replace it with coord-spring-boot3-starter"));
    }
}
