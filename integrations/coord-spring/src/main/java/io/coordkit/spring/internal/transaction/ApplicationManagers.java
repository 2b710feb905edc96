package io.coordkit.spring.internal.transaction;

import io.coordkit.internal.framework.JoiningSource;
import io.coordkit.spring.internal.ApplicationWork;
import io.coordkit.spring.internal.CallTraces;
import io.coordkit.spring.internal.HookBean;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.SpringProperties;
import org.springframework.transaction.PlatformTransactionManager;

/** Finds the application's transaction manager for a data source. Needs {@code spring-jdbc}. Thread-safe. */
public final class ApplicationManagers implements InitializingBean, DisposableBean {
    /**
     * The newest comes first. This is static, because a component that is built manually knows only its data source.
     */
    private static final Deque<ApplicationManagers> RUNNING = new ConcurrentLinkedDeque<>();

    private final ConfigurableListableBeanFactory beans;
    private final ApplicationWork work;
    final HookBean hook;
    private final CallTraces traces;
    private final Thread starter = Thread.currentThread();
    private final Map<DataSource, ManagedTransactions> substitutes = new ConcurrentHashMap<>();
    private volatile @Nullable List<ManagedTransactions> found;
    private final Map<Class<?>, List<Object>> singletons = new ConcurrentHashMap<>();

    /** Creates no bean, because a manager may need beans that need Coordkit, such as the listeners of entities. */
    public ApplicationManagers(ConfigurableListableBeanFactory beans, ApplicationWork work) {
        this.beans = beans;
        this.work = work;
        this.traces = new CallTraces(CallTraces.PARTICIPANT, beans);
        this.hook = beans.getBean(HookBean.NAME, HookBean.class);
    }

    @Override
    public void afterPropertiesSet() {
        RUNNING.addFirst(this);
    }

    @Override
    public void destroy() {
        RUNNING.remove(this);
    }

    /** Returns the manager of the application that has this data source, once this thread's work may use it. */
    static Optional<ManagedTransactions> ofAnyApplication(DataSource source) {
        for (ApplicationManagers application : RUNNING) {
            if (application.has(source)) {
                application.work.admitThisThread();
                return application.of(source);
            }
        }
        return Optional.empty();
    }

    /** Returns the application that has this data source, with or without a manager. */
    static Optional<ApplicationManagers> ownerOf(DataSource source) {
        return RUNNING.stream()
                .filter(each -> each.isBean(source) || each.has(source))
                .findFirst();
    }

    /** Observes the call of a participant. During the start, the registry must not be created on this thread. */
    <T> T observe(String participant, Supplier<T> call) {
        return work.hasAllBeans() ? traces.call(participant, call::get) : call.get();
    }

    /** The managers of all applications that have started. */
    static List<ManagedTransactions> ofAllApplications() {
        return RUNNING.stream()
                .filter(application -> application.work.hasAllBeans())
                .flatMap(application -> application.all().stream())
                .toList();
    }

    /** As {@link #beansOfAllApplications}, for beans that may not be ready during the start. */
    static <T> Stream<T> beansOfStartedApplications(Class<T> type) {
        return RUNNING.stream()
                .filter(application -> application.work.hasAllBeans())
                .flatMap(application -> application.singletons(type));
    }

    private boolean has(DataSource source) {
        return work.hasAllBeans() ? of(source).isPresent() : isBean(source);
    }

    /** The existing beans of this type in all applications. */
    static <T> Stream<T> beansOfAllApplications(Class<T> type) {
        return RUNNING.stream().flatMap(application -> application.singletons(type));
    }

    private boolean isBean(DataSource source) {
        return singletons(DataSource.class).anyMatch(other -> DataSourceKeys.haveSamePool(source, other));
    }

    private <T> Stream<T> singletons(Class<T> type) {
        List<Object> known = singletons.get(type);
        if (known == null) {
            boolean isComplete = work.hasAllBeans();
            known = work.singletons().stream().filter(type::isInstance).toList();
            if (isComplete) {
                singletons.put(type, known);
            }
        }
        return known.stream().map(type::cast);
    }

    private Optional<ManagedTransactions> of(DataSource source) {
        return all().stream()
                .filter(each -> DataSourceKeys.haveSamePool(source, each.source()))
                .findFirst();
    }

    /**
     * Returns the manager for a data source, once this thread's work may use it. Creates one if no bean is its manager.
     */
    public ManagedTransactions admitted(DataSource source) {
        work.admitThisThread();
        return of(source)
                .orElseGet(() -> substitutes.computeIfAbsent(source, same -> new ManagedTransactions(source, beans)));
    }

    /** Managers of JPA come first, because JDBC can join their transactions too. Then the primary one is preferred. */
    private List<ManagedTransactions> all() {
        List<ManagedTransactions> known = found;
        if (known == null) {
            boolean isComplete = work.hasAllBeans();
            known = managers().entrySet().stream()
                    .sorted(Comparator.comparing(bean -> !isPrimary(bean.getKey())))
                    .map(Map.Entry::getValue)
                    .flatMap(manager ->
                            sourcesOf(manager).map(source -> new ManagedTransactions(manager, source, beans)))
                    .sorted(Comparator.comparing(ManagedTransactions::isOnlyJdbc))
                    .toList();
            if (isComplete) {
                found = known;
            }
        }
        return known;
    }

    private Stream<DataSource> sourcesOf(PlatformTransactionManager manager) {
        return DataSourceKeys.target(manager) instanceof JoiningManager
                ? singletons(DataSource.class)
                        .filter(source -> JoiningSource.behind(source).isPresent())
                        .map(DataSourceKeys::of)
                : DataSourceKeys.ofManager(manager).stream();
    }

    /**
     * A closing application creates no beans. With strict locking, another thread would wait for the end of the start.
     */
    private Map<String, PlatformTransactionManager> managers() {
        boolean wouldWait = !work.hasAllBeans()
                && !starter.equals(Thread.currentThread())
                && SpringProperties.getFlag("spring.locking.strict");
        if (!work.isClosing() && !wouldWait) {
            return BeanFactoryUtils.beansOfTypeIncludingAncestors(beans, PlatformTransactionManager.class);
        }
        Map<String, PlatformTransactionManager> existing = new LinkedHashMap<>();
        for (String name : beans.getSingletonNames()) {
            if (beans.containsSingleton(name)
                    && beans.getSingleton(name) instanceof PlatformTransactionManager manager) {
                existing.put(name, manager);
            }
        }
        return existing;
    }

    private boolean isPrimary(String name) {
        return beans.containsBeanDefinition(name)
                && beans.getBeanDefinition(name).isPrimary();
    }
}
