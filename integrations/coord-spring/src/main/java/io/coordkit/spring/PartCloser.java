package io.coordkit.spring;

import io.coordkit.internal.assembly.PartOpener;
import io.coordkit.spring.internal.ApplicationWork;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;

/**
 * Closes the beans of {@link CoordkitParts} within the application's one deadline. They declare no destroy method,
 * because Spring would wait for that method without a limit. Thread-safe.
 */
final class PartCloser implements DestructionAwareBeanPostProcessor {
    private final ApplicationWork work;
    private final Set<String> names = ConcurrentHashMap.newKeySet();

    private PartCloser(ApplicationWork work) {
        this.work = work;
    }

    /** As a bean, the closer would miss a component that another post-processor needs. */
    static PartCloser addTo(ConfigurableListableBeanFactory beans, ApplicationWork work) {
        PartCloser closer = new PartCloser(work);
        beans.addBeanPostProcessor(closer);
        return closer;
    }

    void include(String bean) {
        names.add(bean);
    }

    @Override
    public boolean requiresDestruction(Object bean) {
        return bean instanceof AutoCloseable;
    }

    @Override
    public void postProcessBeforeDestruction(Object bean, String name) {
        if (names.contains(name) && bean instanceof AutoCloseable part) {
            work.closePart(name, () -> PartOpener.close(part));
        }
    }
}
