package io.coordkit.spring;

import io.coordkit.ConfigurationException;
import io.coordkit.hibernate.HibernateIds;
import io.coordkit.id.IdGenerator;
import io.coordkit.id.internal.IdView;
import io.coordkit.id.internal.IdViews;
import io.coordkit.id.internal.UsedIds;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.orm.jpa.AbstractEntityManagerFactoryBean;

/**
 * Passes the ID generators of the application to each of its entity manager factories. Thread-safe.
 *
 * <p>Hibernate gets placeholders, so that it does not depend on the generators. The generators wait for the database to
 * be initialized, and with {@code spring.jpa.defer-datasource-initialization} that includes the start of Hibernate.
 */
final class EntityIds implements BeanPostProcessor, AopInfrastructureBean, SmartInitializingSingleton {
    private final ListableBeanFactory beans;
    private final Map<String, Placeholder> byTag = new ConcurrentHashMap<>();
    private volatile boolean started;

    EntityIds(ListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof AbstractEntityManagerFactoryBean factory) {
            HibernateIds.settings(tag -> byTag.computeIfAbsent(tag, Placeholder::new))
                    .forEach(factory.getJpaPropertyMap()::putIfAbsent);
        }
        return bean;
    }

    /**
     * Finds wrong tags at the start. Also opens lazy generators now: at the first insert, the callers may hold all
     * connections of the pool. If Coordkit is switched off, only an insert needs a generator.
     */
    @Override
    public void afterSingletonsInstantiated() {
        if (beans.containsBean(CoordkitAutoConfiguration.PARTS)) {
            started = true;
            byTag.values().forEach(Placeholder::generator);
        }
    }

    private IdGenerator find(String tag) {
        String name = IdRegistrar.beanName(tag);
        if (beans.containsBean(name) && beans.isTypeMatch(name, IdGenerator.class)) {
            return beans.getBean(name, IdGenerator.class);
        }
        var found = beans.getBeansOfType(IdGenerator.class).values().stream()
                .filter(ids -> tag.equals(ids.tag()))
                .distinct()
                .toList();
        if (found.size() != 1) {
            throw new ConfigurationException("An entity has @GeneratedId(\"" + tag + "\"), but the application has "
                    + found.size() + " id generators with this tag. Set coordkit.ids." + tag
                    + ".type, or define a bean of type IdGenerator that is called " + name
                    + ". With coordkit.enabled=false, only such a bean counts");
        }
        return found.get(0);
    }

    private final class Placeholder implements IdGenerator, IdView.Source {
        private final String tag;
        private volatile @Nullable IdGenerator generator;

        /** The queries for the greatest ID of each table. They wait until the database has been initialized. */
        private final Queue<LongSupplier> tables = new ConcurrentLinkedQueue<>();

        Placeholder(String tag) {
            this.tag = tag;
        }

        IdGenerator generator() {
            IdGenerator known = generator;
            if (known == null) {
                known = find(tag);
                generator = known;
            }
            // A query stays in the queue while it runs, so that no other thread issues an ID before its result.
            for (LongSupplier last = tables.peek(); last != null; last = tables.peek()) {
                UsedIds.skipIfNew(known, last);
                tables.remove(last);
            }
            return known;
        }

        @Override
        public void startAbove(LongSupplier last) {
            tables.add(last);
            if (started) { // Hibernate has started lazily, or in the background
                var _ = generator();
            }
        }

        @Override
        public IdView view() {
            return IdViews.of(List.of(generator())).get(0);
        }

        @Override
        public String tag() {
            return tag;
        }

        @Override
        public long next() {
            return generator().next();
        }

        /** Spring closes the generator. */
        @Override
        public void close() {}
    }
}
