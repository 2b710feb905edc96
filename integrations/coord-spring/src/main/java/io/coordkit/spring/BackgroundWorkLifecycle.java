package io.coordkit.spring;

import io.coordkit.spring.internal.ApplicationWork;
import io.coordkit.spring.internal.CallTraces;
import io.coordkit.spring.internal.transaction.ApplicationManagers;
import io.coordkit.spring.internal.transaction.ManagedTransactions;
import io.coordkit.spring.internal.transaction.SpringFramework;
import java.util.Optional;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.Ordered;

/**
 * Lets the deliveries of the outbox, or the steps of the sagas, run only while the application does. Thread-safe.
 *
 * <p>They begin when all beans have started. That is before Spring Boot's runners, which may wait for a saga. They pause
 * with the context, and {@link ApplicationWork} ends them.
 */
abstract class BackgroundWorkLifecycle extends SpringFramework
        implements SmartInitializingSingleton, SmartLifecycle, ApplicationListener<ContextRefreshedEvent>, Ordered {

    private final ConfigurableListableBeanFactory beans;
    private final CallTraces traces;
    private final @Nullable ApplicationManagers managers;
    private final @Nullable DataSource source;

    private volatile boolean isRefreshed;
    private volatile boolean isRunning;

    /** @param source null if the database is no bean of the application */
    BackgroundWorkLifecycle(ConfigurableListableBeanFactory beans, CallTraces traces, @Nullable DataSource source) {
        this.beans = beans;
        this.traces = traces;
        this.source = source;
        this.managers = hasJdbc() ? beans.getBean(LifecycleConfiguration.MANAGERS, ApplicationManagers.class) : null;
    }

    /** Passes the application's beans to the hosted bean. They may need that bean, so this happens late. */
    abstract void registerBeans();

    /** Makes the hosted bean look for work now. */
    abstract void wake();

    @Override
    public void afterSingletonsInstantiated() {
        if (source != null) {
            var _ = managerOf(source); // lazy managers cannot be created while the application closes
        }
        registerBeans();
    }

    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        if (event.getApplicationContext() instanceof ConfigurableApplicationContext context
                && context.getBeanFactory().equals(beans)) {
            isRefreshed = true;
            start();
        }
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    /** The application's listeners come later, and may wait for a saga. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void start() {
        if (isRefreshed) {
            isRunning = true;
            wake();
        }
    }

    @Override
    public void stop() {
        isRunning = false;
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    /** Stops just before {@link ApplicationWork}. */
    @Override
    public int getPhase() {
        return ApplicationWork.PHASE + 1;
    }

    @Override
    public <T> T call(String name, Callable<T> work) throws Exception {
        return traces.call(name, work::call);
    }

    @Override
    protected Optional<ManagedTransactions> managerOf(DataSource ofPart) {
        if (source == null || managers == null) {
            return Optional.empty();
        }
        return Optional.of(managers.admitted(source));
    }

    @Override
    protected final boolean isOfStarter() {
        return source != null && managers != null;
    }
}
