package io.coordkit.spring;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.assembly.PartKey;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaAdmin;
import io.coordkit.saga.Sagas;
import io.coordkit.spring.internal.CallTraces;
import io.coordkit.spring.internal.MockedBeans;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * The Spring Boot auto-configuration of sagas. It creates the {@link Sagas} if they have properties, and registers the
 * beans of type {@link Saga}.
 */
@AutoConfiguration(after = CoordkitAutoConfiguration.class)
@ConditionalOnCoordkit
public final class SagaAutoConfiguration {
    private static final String PREFIX = "coordkit.sagas";
    private static final String SAGAS = "coordkitSagas";
    private static final String HOST = "coordkitSagaHost";

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnPart(PREFIX)
    @ConditionalOnMissingBean(Sagas.class)
    static class FromProperties {
        @Bean(name = SAGAS, destroyMethod = "")
        Sagas sagas(CoordkitParts parts, @Qualifier(HOST) BackgroundWorkLifecycle host) {
            return parts.hosted(PartKey.SAGAS, SAGAS, host);
        }

        @Bean(HOST)
        BackgroundWorkLifecycle host(CoordkitParts parts, ConfigurableListableBeanFactory beans) {
            return new BackgroundWorkLifecycle(
                    beans, new CallTraces(CallTraces.STEP, beans), parts.database(PREFIX, SAGAS)) {
                @Override
                void registerBeans() {
                    Sagas sagas = beans.getBean(SAGAS, Sagas.class);
                    beans.getBeansOfType(Saga.class).forEach((bean, saga) -> register(sagas, bean, saga));
                }

                @Override
                void wake() {
                    beans.getBean(SAGAS, Sagas.class).register();
                }
            };
        }
    }

    private static void register(Sagas sagas, String bean, Saga<?> definition) {
        try {
            sagas.register(definition);
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException("Bean '" + bean + "' cannot be registered. " + e.getMessage(), e);
        }
    }

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnSingleCandidate(Sagas.class)
    SagaAdmin coordkitSagaAdmin(Sagas sagas) {
        return MockedBeans.orPlaceholder(sagas.admin(), SagaAdmin.class, "Sagas");
    }
}
