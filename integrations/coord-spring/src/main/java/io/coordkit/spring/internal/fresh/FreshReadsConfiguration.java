package io.coordkit.spring.internal.fresh;

import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;

/** No setting switches this off, because locks would then silently lose updates. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(name = "org.springframework.jdbc.datasource.ConnectionHolder")
public class FreshReadsConfiguration {

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static FreshReadsPostProcessor coordkitLockedFreshReads(ConfigurableListableBeanFactory beans) {
        return new FreshReadsPostProcessor(beans);
    }
}
