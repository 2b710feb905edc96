package io.coordkit.spring;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.actuate.autoconfigure.web.ManagementContextConfiguration;
import org.springframework.boot.actuate.autoconfigure.web.server.ManagementPortType;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** Serves the console beside the actuator. Spring Boot loads this class into the context of the management port. */
@ManagementContextConfiguration(proxyBeanMethods = false)
@ConditionalOnCoordkit
@ConditionalOnClass(name = ConsoleAutoConfiguration.JACKSON)
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
class ConsoleManagementConfiguration {
    @Bean
    @ConditionalOnProperty(name = ConsoleAutoConfiguration.ENABLED, havingValue = "true")
    ConsoleRoute coordkitConsoleRoute(Environment environment, BeanFactory beans) {
        boolean hasOwnPort = ManagementPortType.get(environment) == ManagementPortType.DIFFERENT;
        return new ConsoleRoute(environment, beans, hasOwnPort);
    }
}
