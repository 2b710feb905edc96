package io.coordkit.spring;

import io.coordkit.ConfigurationException;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/**
 * Serves the console if {@code coordkit.console.enabled} is set and the application has no actuator. With an actuator,
 * {@link ConsoleManagementConfiguration} serves it.
 */
@AutoConfiguration
@ConditionalOnCoordkit
class ConsoleAutoConfiguration {
    static final String ENABLED = "coordkit.console.enabled";

    /** The starter brings {@code coord-console} without Jackson 2. An application that adds the module gets both. */
    static final String JACKSON = "com.fasterxml.jackson.core.JsonFactory";

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnProperty(name = ENABLED, havingValue = "true")
    @ConditionalOnClass(name = JACKSON)
    @ConditionalOnMissingClass("org.springframework.boot.actuate.autoconfigure.web.ManagementContextConfiguration")
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    static class WithoutActuator {
        @Bean
        ConsoleRoute coordkitConsoleRoute(Environment environment, BeanFactory beans) {
            return new ConsoleRoute(environment, beans, false);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnProperty(name = ENABLED, havingValue = "true")
    @ConditionalOnMissingClass(JACKSON)
    static class WithoutJackson {
        @Bean
        static BeanFactoryPostProcessor coordkitConsoleIsMissing() {
            return refusal("the console needs jackson-core 2. Add the dependency io.coordkit:coord-console");
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnProperty(name = ENABLED, havingValue = "true")
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    static class WithWebFlux {
        @Bean
        static BeanFactoryPostProcessor coordkitConsoleNeedsServlets() {
            return refusal("this application uses WebFlux, and the console needs a servlet container. Remove the"
                    + " property, and run coordctl console");
        }
    }

    private static BeanFactoryPostProcessor refusal(String why) {
        return beans -> {
            throw new ConfigurationException(ENABLED + " is true, but " + why);
        };
    }
}
