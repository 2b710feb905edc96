package io.coordkit.spring.internal.transaction;

import io.coordkit.ConfigurationException;
import java.lang.reflect.Method;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;

/** Finds beans whose calls Spring passes to another thread. Coordkit would take their return for a success. */
final class AsyncBeans {
    private AsyncBeans() {}

    /** Throws if a method of this interface is asynchronous. Without {@code @EnableAsync}, none is. */
    static void refuse(String name, Object bean, Class<?> type) {
        if (!(bean instanceof Advised proxy)) {
            return;
        }
        Class<?> target = AopProxyUtils.ultimateTargetClass(bean);
        for (Advisor advisor : proxy.getAdvisors()) {
            if (advisor instanceof AsyncAnnotationAdvisor async) {
                for (Method method : type.getMethods()) {
                    if (async.getPointcut().getMethodMatcher().matches(method, target)) {
                        throw new ConfigurationException(name + " has @Async on " + target.getName() + "."
                                + method.getName() + ", so a failure of that method would count as a success. Remove"
                                + " @Async. Coordkit already calls it on a thread of its own");
                    }
                }
            }
        }
        Object inner = AopProxyUtils.getSingletonTarget(bean);
        if (inner != null) {
            refuse(name, inner, type);
        }
    }
}
