package io.coordkit.spring.internal.locked;

import io.coordkit.spring.Locked;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.aop.framework.Advised;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;
import org.springframework.util.ClassUtils;

/** Rejects {@link Locked} methods that Spring would call without the proxy, and so without the lock. */
final class UnproxiedCalls {
    private static final List<String> CALLBACKS = List.of(
            "jakarta.annotation.PostConstruct",
            "jakarta.annotation.PreDestroy",
            "jakarta.annotation.Resource",
            "jakarta.inject.Inject",
            "javax.annotation.PostConstruct",
            "javax.annotation.PreDestroy",
            "org.springframework.beans.factory.annotation.Autowired",
            "org.springframework.beans.factory.annotation.Value");

    private UnproxiedCalls() {}

    /** Rejects methods that initialize or destroy the bean. */
    static void refuseCallbacks(
            List<LockedMethod> methods, Class<?> type, String beanName, ConfigurableListableBeanFactory beans) {
        Set<String> named = callbacks(type, beanName, beans);
        for (LockedMethod locked : methods) {
            Method method = locked.method();
            if (CALLBACKS.stream().anyMatch(MergedAnnotations.from(method)::isPresent)
                    || (method.getParameterCount() == 0 && named.contains(method.getName()))) {
                throw locked.refused("Spring calls this method without a lock when it creates or destroys the bean."
                        + " Move the work to a method of another bean, and call that one");
            }
        }
    }

    private static Set<String> callbacks(Class<?> type, String beanName, ConfigurableListableBeanFactory beans) {
        Set<String> names = new HashSet<>();
        if (InitializingBean.class.isAssignableFrom(type)) {
            names.add("afterPropertiesSet");
        }
        boolean disposable = DisposableBean.class.isAssignableFrom(type);
        if (disposable) {
            names.add("destroy");
        }
        if (beans.containsBeanDefinition(beanName)
                && beans.getMergedBeanDefinition(beanName) instanceof AbstractBeanDefinition definition) {
            Stream.ofNullable(definition.getInitMethodNames())
                    .flatMap(Arrays::stream)
                    .forEach(names::add);
            if (!definition.isPrototype()) {
                String[] destroy = definition.getDestroyMethodNames();
                Stream.ofNullable(destroy).flatMap(Arrays::stream).forEach(names::add);
                if (!disposable && names.contains(AbstractBeanDefinition.INFER_METHOD)) {
                    names.add(ClassUtils.hasMethod(type, "close") ? "close" : "shutdown");
                } else if (!disposable && destroy == null && AutoCloseable.class.isAssignableFrom(type)) {
                    names.add("close");
                }
            }
        }
        return names;
    }

    /** Rejects asynchronous methods of a proxy to which the lock can only be added from outside. */
    static void refuseFrozenAsync(List<LockedMethod> methods, Object bean) {
        if (bean instanceof Advised proxy
                && proxy.isFrozen()
                && Arrays.stream(proxy.getAdvisors()).anyMatch(AsyncAnnotationAdvisor.class::isInstance)) {
            for (LockedMethod locked : methods) {
                if (LockedResultKind.isAsync(locked.method())) {
                    throw locked.refused("the bean's proxy is frozen, so the lock cannot follow @Async to its thread."
                            + " Put the two annotations on different beans");
                }
            }
        }
    }

    /** Returns the beans that were created for post processors. Call this before the first other bean is used. */
    static List<String> createdTooEarly(ConfigurableListableBeanFactory beans) {
        return Arrays.stream(beans.getSingletonNames())
                .filter(name -> beans.getDependentBeans(name).length > 0)
                .toList();
    }
}
