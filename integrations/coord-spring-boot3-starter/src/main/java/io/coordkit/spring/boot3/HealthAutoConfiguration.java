package io.coordkit.spring.boot3;

import io.coordkit.spring.CoordkitAutoConfiguration;
import io.coordkit.spring.internal.StoreHealth;
import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/**
 * Adds a Spring Boot health indicator that reports whether the lock store is up.
 */
@AutoConfiguration(after = CoordkitAutoConfiguration.class)
@ConditionalOnClass(ConditionalOnEnabledHealthIndicator.class)
@ConditionalOnEnabledHealthIndicator("coordkit")
public class HealthAutoConfiguration {

    @Bean
    @ConditionalOnBean(StoreHealth.class)
    @ConditionalOnMissingBean(name = "coordkitHealthIndicator")
    HealthIndicator coordkitHealthIndicator(StoreHealth store) {
        return () -> {
            StoreHealth.Result result = store.check();
            return (result.isUp() ? Health.up() : Health.down())
                    .withDetails(result.details())
                    .build();
        };
    }
}
