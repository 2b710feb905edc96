package io.coordkit.spring;

import io.coordkit.id.IdGenerator;
import io.coordkit.lock.LockClient;
import io.coordkit.observe.CoordObserver;
import io.coordkit.outbox.Outbox;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.spring.internal.participant.ParticipantOpener;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.spi.BranchEndpoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;
import org.springframework.util.ClassUtils;

/**
 * Makes Spring close the beans of Coordkit's types as late as possible: first the sagas and the coordinators of
 * transactions, then the participants, the outbox, the IDs and the locks. Only the beans that they need are closed
 * later.
 *
 * <p>Spring destroys a bean before the beans that it depends on. But it does not know that a bean has locked methods,
 * or what the tasks of an executor use. So when the context begins to close, this class adds the missing dependencies.
 * A context that is only stopped or paused closes nothing. Thread-safe.
 */
final class ClosingOrder implements ApplicationListener<ContextClosedEvent>, SmartLifecycle, DisposableBean {
    static final String NAME = "coordkitClosingOrder";

    private static final List<Class<?>> LAST_FIRST = List.of(
            LockClient.class,
            IdGenerator.class,
            Outbox.class,
            SagaEndpoint.class,
            BranchEndpoint.class,
            ParticipantOpener.class,
            TxnService.class,
            Sagas.class);

    /** The runner of the application's code needs these beans. Spring knows of no dependency between them. */
    private static final List<String> FOR_TRANSACTIONS = List.of(
            "io.coordkit.spring.internal.transaction.ApplicationManagers",
            "org.springframework.transaction.PlatformTransactionManager",
            "jakarta.persistence.EntityManagerFactory");

    private final ConfigurableListableBeanFactory beans;
    private volatile boolean running;
    private volatile boolean closing;
    private volatile Set<String> closedLater = Set.of();

    ClosingOrder(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (event.getApplicationContext() instanceof ConfigurableApplicationContext context
                && context.getBeanFactory().equals(beans)) {
            closing = true;
            addDependencies();
        }
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    private void addDependencies() {
        ClassLoader loader = beans.getBeanClassLoader();
        existing(FOR_TRANSACTIONS.stream()
                        .filter(type -> ClassUtils.isPresent(type, loader))
                        .map(type -> ClassUtils.resolveClassName(type, loader)))
                .forEach(name -> beans.registerDependentBean(name, NAME));
        List<String> ours = existing(LAST_FIRST.stream());
        // Spring knows of no dependency on a bean that was found through an ObjectProvider.
        Set<String> placed = withDependencies(
                existing(Stream.concat(Stream.of(CoordObserver.class), ApplicationClients.types(beans))));
        ours.forEach(placed::remove);
        List<String> newestFirst = new ArrayList<>(List.of(beans.getSingletonNames()));
        newestFirst.removeIf(name -> !beans.containsBeanDefinition(name));
        Collections.reverse(newestFirst);
        String later = null;
        for (String name : Stream.concat(ours.stream(), Stream.of(NAME)).toList()) {
            if (!placed.contains(name)) {
                Set<String> needed = withDependencies(List.of(name));
                for (String each : newestFirst) {
                    if (needed.contains(each) && placed.add(each) && later != null) {
                        beans.registerDependentBean(later, each);
                    }
                }
                later = name;
            }
        }
        newestFirst.stream()
                .filter(each -> !placed.contains(each))
                .forEach(each -> beans.registerDependentBean(NAME, each));
        closedLater = placed;
    }

    private List<String> existing(Stream<Class<?>> types) {
        return types.flatMap(type -> Stream.of(beans.getBeanNamesForType(type, false, false)))
                .filter(name -> beans.containsSingleton(name) && beans.containsBeanDefinition(name))
                .toList();
    }

    private Set<String> withDependencies(Collection<String> names) {
        Set<String> all = new HashSet<>();
        names.forEach(name -> collect(name, all));
        return all;
    }

    private void collect(String name, Set<String> all) {
        if (all.add(name)) {
            Stream.of(beans.getDependenciesForBean(name)).forEach(each -> collect(each, all));
        }
    }

    /** Is called before Coordkit's beans are closed. Executors that they depend on are still open at this time. */
    @Override
    public void destroy() {
        endExecutors(closedLater);
    }

    /** Each executor waits for its tasks as long as the application has told it to. */
    private void endExecutors(Collection<String> names) {
        for (String name : names) {
            Object bean = beans.getSingleton(name);
            if (bean instanceof ExecutorConfigurationSupport pool) {
                pool.shutdown();
            } else if (bean instanceof SimpleAsyncTaskExecutor threads) {
                threads.close();
            }
        }
    }

    /**
     * Spring Data Redis closes its client in phase 0, before any bean is destroyed. So locks and IDs that the
     * application has built on that client are closed now.
     */
    @Override
    public void stop() {
        running = false;
        if (closing) {
            List<String> early = new ArrayList<>(existing(Stream.of(IdGenerator.class, LockClient.class)));
            early.removeIf(name -> !SpringDataRedis.isUsedBy(name, beans));
            if (!early.isEmpty()) {
                endExecutors(List.of(beans.getSingletonNames()));
                early.forEach(name -> beans.destroyBean(name, beans.getBean(name)));
            }
        }
    }

    @Override
    public void start() {
        running = true;
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return 1;
    }
}
