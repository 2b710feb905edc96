package io.coordkit.spring.internal.locked;

import io.coordkit.spring.Locked;
import java.lang.StackWalker.StackFrame;
import java.lang.reflect.Method;
import java.time.InstantSource;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.util.StringValueResolver;

/**
 * Tells the scheduler's calls of a {@link Locked} method from direct ones. Only the stack shows the difference, so this
 * advice comes before {@code @Async}. The post processor has no order, so that it runs after the one for
 * {@code @Async}, and before the one for {@code @Scheduled}, which Spring registers last.
 */
final class SchedulerCalls implements BeanPostProcessor, ApplicationListener<ContextClosedEvent> {
    private static final String RUN = SchedulerCalls.class.getName();
    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);
    /** The second class calls a method with a publisher once, and then subscribes for each run. */
    private static final List<String> SCHEDULER = List.of(
            "org.springframework.scheduling.support.ScheduledMethodRunnable",
            "org.springframework.scheduling.annotation.ScheduledAnnotationReactiveSupport");
    /** What may lie between the scheduler and a {@code suspend} function. */
    private static final List<String> PLUMBING = List.of(
            "org.springframework.", "reactor.", "kotlin.", "kotlinx.", "java.", "io.micrometer.", "io.opentelemetry.");

    private final LockedPostProcessor locked;
    private final ConfigurableApplicationContext context;
    private final InstantSource clock;
    private final LongSupplier ticker;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final RetryBudget budget = new RetryBudget();

    SchedulerCalls(
            LockedPostProcessor locked,
            ConfigurableApplicationContext context,
            InstantSource clock,
            LongSupplier ticker) {
        this.locked = locked;
        this.context = context;
        this.clock = clock;
        this.ticker = ticker;
    }

    /** Returns the run that begins now, or null if the scheduler has not made this call. */
    static ScheduledJob.@Nullable Run runOf(ProxyMethodInvocation call) {
        Object noted = call.getUserAttribute(RUN);
        return noted instanceof ScheduledJob job ? job.due() : (ScheduledJob.Run) noted;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        for (Object layer = bean; layer instanceof Advised proxy; layer = AopProxyUtils.getSingletonTarget(proxy)) {
            if (!proxy.isFrozen()) {
                locked.methodsBehind(proxy).forEach(method -> watch(proxy, beanName, method));
            }
        }
        return bean;
    }

    private void watch(Advised proxy, String beanName, LockedMethod method) {
        Method written = method.method();
        Set<Scheduled> schedules =
                AnnotatedElementUtils.getMergedRepeatableAnnotations(written, Scheduled.class, Schedules.class);
        if (schedules.isEmpty()) {
            return;
        }
        ScheduledJob job = new ScheduledJob(
                beanName + "." + written.getName(), cronTimes(method, schedules), budget, closing, clock, ticker);
        NameMatchMethodPointcutAdvisor advisor = new NameMatchMethodPointcutAdvisor((MethodInterceptor) invocation -> {
            ProxyMethodInvocation call = (ProxyMethodInvocation) invocation;
            if (STACK.walk(frames -> isSchedulers(call, frames))) {
                call.setUserAttribute(RUN, method.kind() == LockedResultKind.PUBLISHER ? job : job.due());
            }
            return call.proceed();
        });
        advisor.setMappedName(written.getName());
        proxy.addAdvisor(0, advisor);
    }

    private CronTimes cronTimes(LockedMethod method, Set<Scheduled> schedules) {
        StringValueResolver values = new EmbeddedValueResolver(context.getBeanFactory());
        boolean runsOnce = method.mode() != Locked.Mode.READ; // readers do not exclude each other
        try {
            return new CronTimes(runsOnce ? schedules : Set.of(), values, clock.instant());
        } catch (IllegalArgumentException | BeansException e) { // Spring reports it next, unless scheduling is off
            return new CronTimes(Set.of(), values, clock.instant());
        }
    }

    /** Returns whether the first code that the scheduler has entered is the method of this call. */
    private static boolean isSchedulers(ProxyMethodInvocation call, Stream<StackFrame> frames) {
        boolean entered = false;
        for (Iterator<StackFrame> down = frames.iterator(); down.hasNext(); ) {
            StackFrame frame = down.next();
            if (isIn(SCHEDULER, frame)) {
                return entered;
            }
            if (!isIn(PLUMBING, frame)) {
                entered = Advised.class.isAssignableFrom(frame.getDeclaringClass())
                        && call.getMethod().getDeclaringClass().isAssignableFrom(frame.getDeclaringClass())
                        && frame.getMethodName().equals(call.getMethod().getName());
            }
        }
        return false;
    }

    private static boolean isIn(List<String> prefixes, StackFrame frame) {
        return prefixes.stream().anyMatch(frame.getClassName()::startsWith);
    }

    /** Spring waits for running jobs before it interrupts them, so they must stop waiting for the store. */
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (event.getApplicationContext().equals(context)) {
            closing.countDown();
        }
    }
}
