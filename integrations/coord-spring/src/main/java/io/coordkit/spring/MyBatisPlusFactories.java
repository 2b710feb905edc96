package io.coordkit.spring;

import com.baomidou.mybatisplus.annotation.IdType;
import com.baomidou.mybatisplus.core.MybatisConfiguration;
import com.baomidou.mybatisplus.core.config.GlobalConfig;
import com.baomidou.mybatisplus.core.incrementer.DefaultIdentifierGenerator;
import com.baomidou.mybatisplus.core.incrementer.IdentifierGenerator;
import com.baomidou.mybatisplus.core.metadata.TableInfo;
import com.baomidou.mybatisplus.core.metadata.TableInfoHelper;
import com.baomidou.mybatisplus.core.toolkit.GlobalConfigUtils;
import com.baomidou.mybatisplus.core.toolkit.IdWorker;
import io.coordkit.ConfigurationException;
import io.coordkit.id.internal.UsedIds;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ibatis.session.SqlSession;
import org.apache.ibatis.session.SqlSessionFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;

/**
 * Gives the application's {@link MyBatisPlusIds} to each {@code SqlSessionFactory} that has MyBatis-Plus's default
 * generator, whose worker ID is not leased. MyBatis-Plus passes the bean only to the factory that it configures itself.
 * Also makes new sequences start above the IDs in the entities' tables. Thread-safe.
 */
final class MyBatisPlusFactories implements BeanPostProcessor, AopInfrastructureBean, SmartInitializingSingleton {
    private final ListableBeanFactory beans;
    private final Map<SqlSessionFactory, IdentifierGenerator> starting = new ConcurrentHashMap<>();
    private volatile boolean started;

    MyBatisPlusFactories(ListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof SqlSessionFactory factory
                && factory.getConfiguration() instanceof MybatisConfiguration configuration
                && !generatorBeans().isEmpty()) {
            GlobalConfig config = GlobalConfigUtils.getGlobalConfig(configuration);
            IdentifierGenerator own = config.getIdentifierGenerator();
            if (own != null && own.getClass() == DefaultIdentifierGenerator.class) {
                own = new Placeholder(name, own);
                config.setIdentifierGenerator(own);
                IdWorker.setIdentifierGenerator(own); // building the factory has replaced that one too
            }
            if (own != null && started) {
                skipRows(factory, own);
            } else if (own != null) {
                starting.put(factory, own);
            }
        }
        return bean;
    }

    private List<String> generatorBeans() {
        return List.of(beans.getBeanNamesForType(IdentifierGenerator.class, true, false));
    }

    /** By now, the mappers are registered, and the database is initialized. */
    @Override
    public void afterSingletonsInstantiated() {
        started = true;
        starting.forEach(MyBatisPlusFactories::skipRows);
        starting.clear();
    }

    private static void skipRows(SqlSessionFactory factory, IdentifierGenerator own) {
        if (!((own instanceof Placeholder placeholder ? placeholder.generator() : own) instanceof MyBatisPlusIds ids)) {
            return;
        }
        UsedIds.Reader database = query -> {
            try (SqlSession session = factory.openSession(true)) {
                return query.run(session.getConnection());
            }
        };
        for (TableInfo table : TableInfoHelper.getTableInfos()) {
            if (factory.getConfiguration().hasStatement(table.getCurrentNamespace() + ".insert", false)
                    && table.havePK()
                    && table.getIdType() == IdType.ASSIGN_ID
                    && List.of(Long.class, long.class, Integer.class, int.class, String.class)
                            .contains(table.getKeyType())) {
                UsedIds.skipIfNew(
                        ids.generatorOf(table.getEntityType()),
                        () -> table.getKeyType() == String.class
                                ? UsedIds.greatestInText(table.getTableName(), table.getKeyColumn(), database)
                                : UsedIds.greatest(table.getTableName(), table.getKeyColumn(), database));
            }
        }
    }

    /** Finds the bean later, because its generators wait for migrations, which may need the factory. */
    private final class Placeholder implements IdentifierGenerator {
        private final String factory;
        private final IdentifierGenerator original;
        private volatile @Nullable IdentifierGenerator generator;

        Placeholder(String factory, IdentifierGenerator original) {
            this.factory = factory;
            this.original = original;
        }

        IdentifierGenerator generator() {
            IdentifierGenerator known = generator;
            if (known == null) {
                known = find();
                generator = known;
            }
            return known;
        }

        private IdentifierGenerator find() {
            IdentifierGenerator unique =
                    beans.getBeanProvider(IdentifierGenerator.class).getIfUnique();
            if (unique != null) {
                return unique instanceof MyBatisPlusIds ? unique : original;
            }
            if (generatorBeans().stream().map(beans::getBean).anyMatch(MyBatisPlusIds.class::isInstance)) {
                throw new ConfigurationException("The SqlSessionFactory '" + factory + "' has no ID generator, and the"
                        + " application has several: " + generatorBeans() + ". Mark one as @Primary, or call"
                        + " factory.setGlobalConfig(GlobalConfigUtils.defaults().setIdentifierGenerator(generator))");
            }
            return original;
        }

        @Override
        public Number nextId(@Nullable Object entity) {
            return generator().nextId(entity);
        }
    }
}
