package io.coordkit.spring.internal.locked;

import io.coordkit.ConfigurationException;
import io.coordkit.config.internal.SpringSetting;
import io.coordkit.lock.LockClient;
import io.coordkit.spring.Locked;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;

/**
 * Adds locks to beans with {@link Locked} methods, at the position that {@link LockAdviceOrder} finds. This class runs
 * before the one for {@code @Scheduled}, which then calls the method with its lock.
 */
final class LockedPostProcessor extends AbstractBeanFactoryAwareAdvisingPostProcessor
        implements SmartInitializingSingleton, EnvironmentAware {
    private static final long serialVersionUID = 1L;
    private static final String ORDER = SpringSetting.TABLE.key(SpringSetting.LOCKED_ORDER);

    private final transient Map<Method, LockedMethod> methods = new ConcurrentHashMap<>();
    private final transient Map<Class<?>, List<LockedMethod>> types = new ConcurrentHashMap<>();
    /** The proxies of beans that were injected somewhere while they were being created. */
    private final transient Map<String, Advised> early = new ConcurrentHashMap<>();

    private final transient ThreadHolds holds = new ThreadHolds();
    private final transient MixedModes modes = new MixedModes();
    private final transient ObjectProvider<LockClient> locks;
    private transient Environment environment = new StandardEnvironment();
    private transient @Nullable ConfigurableListableBeanFactory beans;
    private transient volatile @Nullable List<String> tooEarly;
    /** One of the locked methods. */
    private transient volatile @Nullable Method locked;

    private transient volatile boolean started;

    LockedPostProcessor(ObjectProvider<LockClient> locks) {
        this.locks = locks;
        setBeforeExistingAdvisors(true);
        setProxyTargetClass(true);
        setOrder(LOWEST_PRECEDENCE - 1);
    }

    @Override
    public void setEnvironment(Environment environment) {
        this.environment = environment;
    }

    @Override
    public void setBeanFactory(BeanFactory factory) {
        super.setBeanFactory(factory);
        this.beans = (ConfigurableListableBeanFactory) factory;
        this.advisor = new DefaultPointcutAdvisor(
                new AnnotationMatchingPointcut(null, Locked.class, true),
                new LockedInterceptor(this::read, locks::getObject, holds, factory));
    }

    private ConfigurableListableBeanFactory beans() {
        return Objects.requireNonNull(beans);
    }

    @Override
    public Object getEarlyBeanReference(Object bean, String beanName) {
        Object proxy = addLocks(bean, beanName);
        if (proxy instanceof Advised advised && hasLocks(advised)) {
            early.put(beanName, advised);
        }
        return proxy;
    }

    /** Later post processors, such as that for {@code @Scheduled}, must not see a bean without its early proxy. */
    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        if (tooEarly == null) {
            tooEarly = UnproxiedCalls.createdTooEarly(beans());
        }
        if (ThreadHolds.HAS_TRANSACTIONS) {
            LostLockCommitCheck.addTo(bean, holds);
        }
        Advised proxy = early.remove(beanName);
        return proxy != null && bean.equals(AopProxyUtils.getSingletonTarget(proxy)) ? proxy : addLocks(bean, beanName);
    }

    private Object addLocks(Object bean, String beanName) {
        if (bean instanceof Advised proxy && hasLocks(proxy)) {
            return bean;
        }
        check(bean, beanName);
        Object result = super.postProcessAfterInitialization(bean, beanName);
        if (result instanceof Advised proxy && hasLocks(proxy)) {
            LockAdviceOrder.move(
                    proxy,
                    Objects.requireNonNull(advisor),
                    Binder.get(environment).bind(ORDER, Integer.class).orElse(null));
        }
        return result;
    }

    /** Returns the methods that this proxy locks. */
    List<LockedMethod> methodsBehind(Advised proxy) {
        return hasLocks(proxy) ? methodsOf(AopProxyUtils.ultimateTargetClass(proxy)) : List.of();
    }

    private boolean hasLocks(Advised proxy) {
        return proxy.indexOf(Objects.requireNonNull(advisor)) >= 0;
    }

    /** Checks all locked methods of a bean, so that mistakes are found when the application starts. */
    private void check(Object bean, String beanName) {
        Class<?> type = AopUtils.getTargetClass(bean);
        List<LockedMethod> found = methodsOf(type);
        if (!found.isEmpty()) {
            UnproxiedCalls.refuseCallbacks(found, type, beanName, beans());
            UnproxiedCalls.refuseFrozenAsync(found, bean);
            found.forEach(modes::add);
            locked = found.get(0).method();
            if (started) {
                requireLocks();
            }
        }
    }

    private List<LockedMethod> methodsOf(Class<?> type) {
        return types.computeIfAbsent(type, _ -> {
            if (!AnnotationUtils.isCandidateClass(type, Locked.class)) {
                return List.of();
            }
            if (AnnotatedElementUtils.hasAnnotation(type, Locked.class)) {
                throw new ConfigurationException("@Locked is part of an annotation on the class " + type.getName()
                        + ", where it locks nothing. Put the annotation on the methods");
            }
            Map<Method, LockedMethod> found = MethodIntrospector.selectMethods(
                    type,
                    (Method method) -> AnnotatedElementUtils.hasAnnotation(method, Locked.class) ? read(method) : null);
            return List.copyOf(found.values());
        });
    }

    private LockedMethod read(Method method) {
        return methods.computeIfAbsent(method, _ -> LockedMethod.of(method, environment));
    }

    /** The lock client may depend on beans with locked methods, so it is not needed before all of them exist. */
    @Override
    public void afterSingletonsInstantiated() {
        for (String name : Objects.requireNonNullElse(tooEarly, List.<String>of())) {
            Object bean = beans().getSingleton(name);
            if (bean != null && !(bean instanceof Advised proxy && hasLocks(proxy))) {
                methodsOf(AopUtils.getTargetClass(bean)).stream().findFirst().ifPresent(method -> {
                    throw method.refused("a BeanPostProcessor needs the bean '" + name + "', so Spring has created it"
                            + " before locks can be added. Inject it there with @Lazy or an ObjectProvider");
                });
            }
        }
        if (ThreadHolds.HAS_TRANSACTIONS) { // managers of parent contexts, and those that were created too early
            LostLockCommitCheck.addToAll(beans(), holds);
        }
        started = true;
        requireLocks();
    }

    private void requireLocks() {
        if (locked != null && locks.getIfUnique() == null) {
            throw new ConfigurationException("@Locked on " + locked + " needs a lock store. "
                    + (locks.stream().findAny().isEmpty()
                            ? "Set coordkit.locks.uri, for example to app:redis"
                            : "There are several beans of type LockClient. Add @Primary to one of them"));
        }
    }
}
