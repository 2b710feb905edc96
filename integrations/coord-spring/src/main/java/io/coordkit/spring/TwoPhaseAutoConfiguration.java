package io.coordkit.spring;

import io.coordkit.spring.internal.transaction.DeclaredDatabases;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionManager;

/**
 * Lets {@code @Transactional} span the databases that are declared for two-phase commit with {@code app:}. It follows Spring
 * Boot's own managers, which keep their names, and precedes what needs a manager.
 */
@AutoConfiguration(
        afterName = {
            "org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration",
            "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration",
            "org.springframework.boot.autoconfigure.jdbc.DataSourceTransactionManagerAutoConfiguration",
            "org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration"
        },
        beforeName = {
            "org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration",
            "org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration"
        })
// By its name, this class would come first, and move Boot's managers before others, such as Kafka's.
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnCoordkit
@ConditionalOnClass(
        name = {
            "org.springframework.jdbc.datasource.ConnectionHolder",
            "io.coordkit.jdbc.internal.runner.JoiningSources"
        })
class TwoPhaseAutoConfiguration {
    private static final String DATABASES = "coordkitDeclaredDatabases";

    private TwoPhaseAutoConfiguration() {}

    @Bean(DATABASES)
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static DeclaredDatabases declaredDatabases(
            ConfigurableListableBeanFactory beans, ConfigurableEnvironment environment) {
        return new DeclaredDatabases(beans, environment, SettingSource.read(environment));
    }

    @Bean
    @Conditional(HasBeans.class)
    @ConditionalOnMissingBean(TransactionManager.class)
    static PlatformTransactionManager transactionManager(DeclaredDatabases databases) {
        return databases.newManager();
    }

    /** For an application whose other managers are on databases that it has not declared. */
    @Bean(defaultCandidate = false)
    @Fallback
    @Conditional(HasBeans.class)
    static PlatformTransactionManager twoPhaseTransactionManager(DeclaredDatabases databases) {
        return databases.newManager();
    }

    /** Whether any database is declared with {@code app:}. */
    static final class HasBeans implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return context.getEnvironment() instanceof ConfigurableEnvironment environment
                    && !DeclaredDatabases.ofBeans(SettingSource.read(environment))
                            .isEmpty();
        }
    }
}
