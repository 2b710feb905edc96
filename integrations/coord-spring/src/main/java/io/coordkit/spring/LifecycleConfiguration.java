package io.coordkit.spring;

import io.coordkit.outbox.Outbox;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.spring.internal.ApplicationWork;
import io.coordkit.spring.internal.HookBean;
import io.coordkit.spring.internal.transaction.ApplicationManagers;
import io.coordkit.spring.internal.transaction.ManagerListeners;
import io.coordkit.spring.internal.transaction.RetriedMethods;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.spi.BranchEndpoint;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;

/** When the beans of Coordkit's types are created and closed. This also applies to the application's own ones. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnCoordkit
class LifecycleConfiguration {
    static final String MANAGERS = "coordkitManagers";

    @Bean(ClosingOrder.NAME)
    @Lazy(false)
    static ClosingOrder closingOrder(ConfigurableListableBeanFactory beans) {
        return new ClosingOrder(beans);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static MigrationsFirst coordkitDatabaseFirst(BeanFactory beans) {
        return new MigrationsFirst(beans);
    }

    /** Spring Boot 4 has this annotation only with its SQL module. Java ignores an annotation that is missing. */
    @Bean(MigrationsFirst.INITIALIZED)
    @Lazy
    @DependsOnDatabaseInitialization
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Initialized databaseInitialized() {
        return new Initialized();
    }

    record Initialized() {}

    @Bean
    @Lazy(false)
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static ApplicationWork coordkitWork(ConfigurableListableBeanFactory beans) {
        return new ApplicationWork(beans);
    }

    @Bean
    static KeepAliveWarning coordkitKeepAliveWarning(ApplicationContext context, ApplicationWork work) {
        return new KeepAliveWarning(context, work);
    }

    @Bean(HookBean.NAME)
    @Lazy(false)
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static HookBean hookBean(ConfigurableListableBeanFactory beans) {
        return new HookBean(beans, beans.getBean("coordkitWork", ApplicationWork.class));
    }

    /** Coordinators and participants complete unfinished work, even if no caller ever needs them. */
    @Bean
    static LazyInitializationExcludeFilter coordkitEagerBeans() {
        return LazyInitializationExcludeFilter.forBeanTypes(
                TxnService.class, BranchEndpoint.class, Outbox.class, Sagas.class, SagaEndpoint.class);
    }

    @Bean
    static BeanFactoryPostProcessor coordkitIdAliases() {
        // A search by type would create the application's factory beans and their data sources, before any
        // post-processor.
        return beans -> IdRegistrar.addAliases(
                beans, beans.getBean(ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME, Environment.class));
    }

    /** Lets all components run the application's code with its transaction managers. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.jdbc.datasource.ConnectionHolder")
    static class WithJdbc {
        private WithJdbc() {}

        @Bean(MANAGERS)
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static ApplicationManagers managers(ConfigurableListableBeanFactory beans) {
            return new ApplicationManagers(beans, beans.getBean("coordkitWork", ApplicationWork.class));
        }

        /** The managers must be known before any bean can open a component. */
        @Bean
        @DependsOn(MANAGERS)
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static ManagerListeners coordkitManagerListeners() {
            return new ManagerListeners();
        }

        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static RetriedMethods coordkitRetriedMethods(ConfigurableListableBeanFactory beans) {
            return new RetriedMethods(beans);
        }
    }
}
