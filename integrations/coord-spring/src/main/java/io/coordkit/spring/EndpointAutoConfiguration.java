package io.coordkit.spring;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;

/** Adds the actuator endpoint {@code coordkit}, if the application exposes it. */
@AutoConfiguration(after = CoordkitAutoConfiguration.class)
@ConditionalOnClass(ConditionalOnAvailableEndpoint.class)
@ConditionalOnAvailableEndpoint(endpoint = CoordkitEndpoint.class)
@ConditionalOnCoordkit
class EndpointAutoConfiguration {

    @Bean
    CoordkitEndpoint coordkitEndpoint(BeanFactory beans) {
        return new CoordkitEndpoint(beans);
    }
}
