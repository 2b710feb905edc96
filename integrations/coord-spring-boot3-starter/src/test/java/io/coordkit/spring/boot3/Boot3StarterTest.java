package io.coordkit.spring.boot3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.LockClient;
import io.coordkit.spring.internal.RequiredBoot;
import io.coordkit.testkit.Patiently;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;

/** What this starter adds to coord-spring. */
@Tag("platform")
class Boot3StarterTest {
    private final SpringApplication application = new SpringApplication(Application.class);

    @EnableAutoConfiguration
    static class Application {}

    @Test
    void healthIndicator_followsTheLockStore() {
        application.setWebApplicationType(WebApplicationType.NONE);
        try (ConfigurableApplicationContext context =
                application.run("--coordkit.locks.uri=memory:health", "--coordkit.locks.ttl=3s")) {
            HealthIndicator indicator = context.getBean("coordkitHealthIndicator", HealthIndicator.class);
            Patiently.await(
                    "health",
                    Duration.ofMinutes(1),
                    () -> Status.UP.equals(indicator.health().getStatus()));

            context.getBean(LockClient.class).close();
            Patiently.await(
                    "the outage",
                    Duration.ofMinutes(1),
                    () -> Status.DOWN.equals(indicator.health().getStatus()));
            assertThat(indicator.health().getDetails()).containsKey("problems");
        }
    }

    @Test
    void anotherSpringBoot_isRejectedWithTheRightStarter() {
        assertThat(application.getInitializers())
                .filteredOn(RequiredBoot.class::isInstance)
                .map(RequiredBoot.class::cast)
                .singleElement()
                .satisfies(check -> assertThatThrownBy(() -> check.require("4.2.0"))
                        .hasMessageEndingWith("Replace it with coord-spring-boot-starter"));
    }
}
