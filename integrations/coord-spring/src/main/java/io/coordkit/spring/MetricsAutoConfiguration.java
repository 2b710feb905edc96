package io.coordkit.spring;

import io.coordkit.micrometer.MicrometerObserver;
import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/**
 * Publishes Coordkit's metrics if the application has a {@link MeterRegistry}. It runs after Spring Boot's own
 * configuration of the registry, whose class has different names in Spring Boot 3 and 4.
 */
@AutoConfiguration(
        afterName = {
            "org.springframework.boot.actuate.autoconfigure.metrics.CompositeMeterRegistryAutoConfiguration",
            "org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration"
        })
@ConditionalOnBean(MeterRegistry.class)
@ConditionalOnCoordkit
class MetricsAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    MicrometerObserver coordkitMetrics(MeterRegistry registry) {
        return MicrometerObserver.of(registry);
    }
}
