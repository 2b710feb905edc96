package io.coordkit.spring.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.StepHook;
import io.coordkit.internal.hook.HookRunner;
import java.util.Optional;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.NoUniqueBeanDefinitionException;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Finds the application's bean of the type {@link StepHook}. That happens late, because the bean may need the
 * components whose steps it surrounds. Thread-safe.
 */
public final class HookBean implements SmartInitializingSingleton {
    public static final String NAME = "coordkitHookBean";

    private final ConfigurableListableBeanFactory beans;
    private final ApplicationWork work;

    private volatile Optional<StepHook> found = Optional.empty();
    private volatile boolean isKnown;

    public HookBean(ConfigurableListableBeanFactory beans, ApplicationWork work) {
        this.beans = beans;
        this.work = work;
    }

    public static HookRunner runner(BeanFactory beans) {
        return new HookRunner(beans.getBean(NAME, HookBean.class)::admitted);
    }

    @Override
    public void afterSingletonsInstantiated() {
        found = find();
        isKnown = true;
    }

    /** Returns the hook, once this thread's work may use the application's beans. */
    public Optional<StepHook> admitted() {
        boolean exists = isKnown
                ? found.isPresent()
                : BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, StepHook.class, true, false).length > 0;
        if (!exists) {
            return Optional.empty();
        }
        work.admitThisThread();
        return isKnown ? found : find();
    }

    private Optional<StepHook> find() {
        try {
            return Optional.ofNullable(beans.getBeanProvider(StepHook.class).getIfAvailable());
        } catch (NoUniqueBeanDefinitionException e) {
            throw new ConfigurationException(
                    "The beans " + e.getBeanNamesFound()
                            + " all have the type StepHook, but an application has only one" + " hook. Combine them",
                    e);
        }
    }
}
