package io.coordkit.spring.internal.locked;

import io.coordkit.lock.LockClient;
import io.coordkit.spring.Locked;
import io.coordkit.spring.internal.fresh.FreshReadsConfiguration;
import java.time.InstantSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;

/** Makes {@link Locked} work. No setting switches this off, because the methods would then run without their locks. */
@Configuration(proxyBeanMethods = false)
@Import(FreshReadsConfiguration.class)
public class LockedConfiguration {

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static LockedPostProcessor coordkitLockedPostProcessor(ObjectProvider<LockClient> locks) {
        return new LockedPostProcessor(locks);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static SchedulerCalls coordkitLockedSchedulerCalls(
            LockedPostProcessor locked, ConfigurableApplicationContext context) {
        return new SchedulerCalls(locked, context, InstantSource.system(), System::nanoTime);
    }
}
