package io.coordkit.spring.internal.transaction;

import static java.util.Objects.requireNonNull;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.internal.framework.WatchedSource;
import io.coordkit.internal.sql.DriverTypes;
import io.coordkit.jdbc.internal.runner.JoiningSources;
import io.coordkit.spring.internal.BeanNames;
import io.coordkit.txn.TwoPhase;
import java.sql.SQLException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanCreationNotAllowedException;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.vendor.EclipseLinkJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.util.ClassUtils;

/**
 * Lets the application's own beans take part in two-phase commit. A {@code DataSource} that is declared with {@code app:}
 * becomes a joining source. Transaction managers and JPA units on joining sources then follow Coordkit's transactions.
 * All other beans stay as they are. Thread-safe.
 */
public final class DeclaredDatabases implements BeanPostProcessor, PriorityOrdered, SmartInitializingSingleton {
    private static final String DATABASES = "coordkit.two-phase.databases";
    private static final String URL = ".jdbc-url";
    private static final boolean HAS_JPA = Stream.of(
                    "jakarta.persistence.EntityManager", "org.springframework.orm.jpa.JpaDialect")
            .allMatch(type -> ClassUtils.isPresent(type, DeclaredDatabases.class.getClassLoader()));

    private final ConfigurableListableBeanFactory beans;
    private final Environment environment;

    /** The word after {@code app:}, by the name of its database. */
    private final Map<String, String> declared;

    private volatile @Nullable TwoPhase coordinator;

    public DeclaredDatabases(
            ConfigurableListableBeanFactory beans, Environment environment, Map<String, String> settings) {
        this.beans = beans;
        this.environment = environment;
        this.declared = ofBeans(settings);
    }

    /** Returns the word after {@code app:} for each database that is declared so. */
    public static Map<String, String> ofBeans(Map<String, String> settings) {
        Map<String, String> words = new TreeMap<>();
        settings.forEach((key, value) -> {
            if (key.startsWith(DATABASES + ".") && key.endsWith(URL) && value.startsWith(BeanNames.CLIENT_PREFIX)) {
                words.put(
                        key.substring(DATABASES.length() + 1, key.length() - URL.length()),
                        value.substring(BeanNames.CLIENT_PREFIX.length()));
            }
        });
        return words;
    }

    /** Comes before other libraries wrap the pool. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    /** Returns a manager for all declared databases, with Spring Boot's default timeout. */
    public PlatformTransactionManager newManager() {
        JoiningManager manager = new JoiningManager(this::coordinator);
        Binder.get(environment)
                .bind("spring.transaction.default-timeout", String.class)
                .map(text -> DurationStyle.detectAndParse(text, ChronoUnit.SECONDS))
                .ifBound(timeout -> manager.setDefaultTimeout(Math.toIntExact(timeout.toSeconds())));
        return manager;
    }

    /** Empty while the coordinator cannot be created, because it needs the bean that is asking. */
    private Optional<TwoPhase> coordinator() {
        if (coordinator == null) {
            try {
                coordinator = beans.getBeanProvider(TwoPhase.class).getIfUnique();
            } catch (BeanCreationException e) {
                if (!e.contains(BeanCurrentlyInCreationException.class)
                        && !e.contains(BeanCreationNotAllowedException.class)) {
                    throw e;
                }
            }
        }
        return Optional.ofNullable(coordinator);
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (JoiningSources.exist() && HAS_JPA) {
            Jpa.adopt(bean, name);
        }
        return bean;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof DataSource source) {
            return joiningIfDeclared(source, name);
        }
        return bean instanceof AbstractPlatformTransactionManager local && JoiningSources.exist()
                ? replacedIfJoining(local, name)
                : bean;
    }

    private DataSource joiningIfDeclared(DataSource source, String bean) {
        List<String> names = declared.keySet().stream()
                .filter(database -> isMeant(requireNonNull(declared.get(database)), bean))
                .toList();
        if (names.isEmpty()) {
            return source;
        }
        String joined =
                JoiningSource.behind(source).map(JoiningSource::database).orElse(null);
        if (names.size() > 1 || (joined != null && !names.contains(joined))) {
            throw new ConfigurationException(
                    "Bean '" + bean + "' can be only one database of two-phase commit, but has the"
                            + " names "
                            + Stream.concat(names.stream(), Stream.ofNullable(joined))
                                    .distinct()
                                    .toList()
                            + ". Correct " + DATABASES);
        }
        return joined == null ? JoiningSources.create(names.getFirst(), source) : source;
    }

    /** Rejects the beans that transactions would silently leave out. */
    @Override
    public void afterSingletonsInstantiated() {
        if (JoiningSources.exist() && HAS_JPA && OuterTransactions.HAS_HIBERNATE) {
            Jpa.check(beans);
        }
        if (!declared.isEmpty()) {
            beans.getBeansOfType(PlatformTransactionManager.class, false, false)
                    .forEach((name, manager) -> DataSourceKeys.ofManager(manager)
                            .ifPresent(source -> requireNoHiddenJoining(source, name)));
        }
        for (String name :
                declared.isEmpty() ? new String[0] : beans.getBeanNamesForType(DataSource.class, false, false)) {
            if (declared.values().stream().anyMatch(word -> isMeant(word, name))
                    && JoiningSource.behind(beans.getBean(name, DataSource.class))
                            .isEmpty()) {
                throw new ConfigurationException("Bean '" + name + "' is declared for two-phase commit, but Coordkit"
                        + " could not wrap it: it was registered as an object, or created before Spring's post-processors."
                        + " Let its @Bean method return XaDatabase.joining(name, pool)");
            }
        }
    }

    /** Only a connection shows what is behind a wrapper that cannot be unwrapped. */
    private static void requireNoHiddenJoining(DataSource source, String manager) {
        try {
            if (DriverTypes.unwrap(source, "com.zaxxer.hikari.HikariDataSource").isEmpty()
                    && JoiningSources.areHiddenBy(source)) {
                throw new ConfigurationException("Transaction manager '" + manager + "' reaches a database of two-phase"
                        + " commit through " + source.getClass().getName() + ", which hides it. Its transactions would"
                        + " cover only that database. Let this class extend DelegatingDataSource, or pass on unwrap"
                        + " and isWrapperFor");
            }
        } catch (ConfigurationException e) {
            throw e;
        } catch (SQLException | RuntimeException e) { // the database may be down, or a router may need a tenant
            LoggerFactory.getLogger(DeclaredDatabases.class).debug("Manager '{}' got no connection", manager, e);
        }
    }

    private boolean isMeant(String word, String bean) {
        if (!word.equals("database")) {
            return word.equals(bean) || List.of(beans.getAliases(bean)).contains(word);
        }
        return beans.containsBeanDefinition(bean)
                && (beans.getBeanDefinition(bean).isPrimary()
                        || Stream.of(beans.getBeanNamesForType(DataSource.class, true, false))
                                .filter(each -> !(beans.containsBeanDefinition(each)
                                        && beans.getBeanDefinition(each) instanceof AbstractBeanDefinition known
                                        && !known.isDefaultCandidate()))
                                .toList()
                                .equals(List.of(bean)));
    }

    private Object replacedIfJoining(AbstractPlatformTransactionManager local, String name) {
        if (DataSourceKeys.ofManager(local).stream()
                .allMatch(source -> joiningBehind(source, name).isEmpty())) {
            return local;
        }
        JoiningManager manager = new JoiningManager(this::coordinator);
        manager.setDefaultTimeout(local.getDefaultTimeout());
        manager.setValidateExistingTransaction(local.isValidateExistingTransaction());
        manager.setGlobalRollbackOnParticipationFailure(local.isGlobalRollbackOnParticipationFailure());
        manager.setFailEarlyOnGlobalRollbackOnly(local.isFailEarlyOnGlobalRollbackOnly());
        manager.setTransactionExecutionListeners(ManagerListeners.ofOthers(local));
        return ManagerListeners.watched(manager);
    }

    /** Returns the joining sources to which a data source can lead. A router must have only such targets, or none. */
    private static List<JoiningSource> joiningBehind(DataSource source, String user) {
        DataSource bare = WatchedSource.bare(source);
        if (bare instanceof DelegatingDataSource outer && outer.getTargetDataSource() != null) {
            return joiningBehind(outer.getTargetDataSource(), user);
        }
        if (!(bare instanceof AbstractRoutingDataSource router)) {
            return JoiningSource.behind(bare).stream().toList();
        }
        List<List<JoiningSource>> targets = Stream.concat(
                        router.getResolvedDataSources().values().stream(),
                        Stream.ofNullable(router.getResolvedDefaultDataSource()))
                .map(target -> joiningBehind(target, user))
                .toList();
        List<JoiningSource> all = targets.stream().flatMap(List::stream).toList();
        if (!all.isEmpty() && targets.contains(List.of())) {
            throw new ConfigurationException("Bean '" + user + "' uses a routing data source, and only some of its"
                    + " targets take part in two-phase commit. The others would lose their rollbacks. Declare all"
                    + " targets below " + DATABASES + ", with app: and the names of their beans");
        }
        return all;
    }

    /** Is only loaded if {@code spring-orm} and JPA are on the class path. */
    private static final class Jpa {
        static void adopt(Object bean, String name) {
            if (bean instanceof LocalContainerEntityManagerFactoryBean unit && unit.getDataSource() != null) {
                List<JoiningSource> sources = joiningBehind(unit.getDataSource(), name);
                if (!sources.isEmpty()) {
                    requireHibernate(unit, name);
                    HibernateJta.adopt(unit, sources);
                }
            }
        }

        static void check(ConfigurableListableBeanFactory beans) {
            beans.getBeansOfType(LocalContainerEntityManagerFactoryBean.class, false, false)
                    .forEach((name, unit) ->
                            HibernateJta.requireOwnConnections(BeanFactoryUtils.transformedBeanName(name), unit));
        }

        private static void requireHibernate(LocalContainerEntityManagerFactoryBean unit, String name) {
            if (!OuterTransactions.HAS_HIBERNATE || unit.getJpaVendorAdapter() instanceof EclipseLinkJpaVendorAdapter) {
                throw new ConfigurationException("JPA unit '" + name + "' is on a database of two-phase commit, which"
                        + " works only with Hibernate. Give the unit a data source that is not declared");
            }
        }
    }
}
