package io.coordkit.spring.boot4;

import io.coordkit.spring.CoordkitAutoConfiguration;
import io.coordkit.spring.internal.PartsHealth;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/**
 * Adds a Spring Boot health indicator that reports whether Coordkit's components can work. It is not in the group
 * {@code liveness}, because a restart does not end the outage of a store.
 */
@AutoConfiguration(after = CoordkitAutoConfiguration.class)
@ConditionalOnClass(ConditionalOnEnabledHealthIndicator.class)
@ConditionalOnEnabledHealthIndicator("coordkit")
class HealthAutoConfiguration {

    @Bean
    @ConditionalOnBean(PartsHealth.class)
    @ConditionalOnMissingBean(name = "coordkitHealthIndicator")
    HealthIndicator coordkitHealthIndicator(PartsHealth parts) {
        return () -> {
            PartsHealth.Result result = parts.check();
            return (result.isUp() ? Health.up() : Health.down())
                    .withDetails(result.details())
                    .build();
        };
    }
}
