package io.coordkit.spring;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Role;

/**
 * Lets {@code @GeneratedId} use the beans of type {@link io.coordkit.id.IdGenerator}. It is also active if the rest of
 * Coordkit is switched off, so that Hibernate can still start.
 */
@AutoConfiguration
@ConditionalOnClass(name = {"org.hibernate.Session", "org.springframework.orm.jpa.AbstractEntityManagerFactoryBean"})
class HibernateIdsAutoConfiguration {

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static EntityIds coordkitEntityIds(ListableBeanFactory beans) {
        return new EntityIds(beans);
    }
}
