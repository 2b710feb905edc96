package io.coordkit.spring;

import io.coordkit.ConfigurationException;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/**
 * Lets other services call this application's participants of transactions and sagas over HTTP. They can also deliver
 * messages to it, and ask for the outcomes of transactions. It is active only if {@code coordkit.http.secret} is set.
 */
@AutoConfiguration
@ConditionalOnCoordkit
class HttpRouteAutoConfiguration {

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    @ConditionalOnProperty(HttpRoute.SECRET)
    static class WithServlets {
        @Bean
        HttpRoute coordkitHttpRoute(Environment environment, BeanFactory beans) {
            return new HttpRoute(environment, beans);
        }
    }

    /** Without this refusal, the application would start, and nothing would answer the other services. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    @ConditionalOnProperty(HttpRoute.SECRET)
    static class WithWebFlux {
        @Bean
        static BeanFactoryPostProcessor coordkitHttpRoute() {
            return beans -> {
                throw new ConfigurationException(
                        HttpRoute.SECRET + " needs a servlet container, but this application uses"
                                + " WebFlux. Remove the property, and define a bean of type TxnServer, which has a port of its own");
            };
        }
    }
}
