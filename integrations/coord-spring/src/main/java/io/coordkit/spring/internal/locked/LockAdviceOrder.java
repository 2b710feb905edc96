package io.coordkit.spring.internal.locked;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.core.Ordered;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;

/** Finds the position of the lock among the other advice of a bean. */
final class LockAdviceOrder {
    private LockAdviceOrder() {}

    /**
     * Moves the lock from the front to its position. The lock always comes after {@code @Async}, so that it belongs to the
     * thread that does the work.
     *
     * @param order the lock comes after advice with a lower order; if null, after the access checks
     */
    static void move(Advised proxy, Advisor lock, @Nullable Integer order) {
        List<Advisor> all = List.of(proxy.getAdvisors());
        int last = 0;
        for (int i = 1; i < all.size(); i++) {
            if (isOutside(all.get(i), order)) {
                last = i;
            }
        }
        if (last == 0) {
            return;
        }
        // Spring puts its retries in front of all advice, whatever their order is.
        List<Advisor> inside = new ArrayList<>(List.of(lock));
        all.subList(1, last).stream().filter(LockAdviceOrder::isRetry).forEach(inside::add);
        inside.forEach(proxy::removeAdvisor);
        int position = last + 1 - inside.size();
        // Aspects find their call in a thread-local variable, but the method may continue on another thread.
        if (all.subList(0, last + 1).contains(ExposeInvocationInterceptor.ADVISOR)) {
            inside.add(ExposeInvocationInterceptor.ADVISOR);
        }
        for (Advisor advisor : inside) {
            proxy.addAdvisor(position++, advisor);
        }
    }

    private static boolean isOutside(Advisor advisor, @Nullable Integer order) {
        if (advisor instanceof AsyncAnnotationAdvisor) {
            return true;
        }
        return order == null
                ? isIn("org.springframework.security.", advisor)
                : advisor instanceof Ordered ordered && ordered.getOrder() < order;
    }

    private static boolean isRetry(Advisor advisor) {
        return isIn("org.springframework.resilience.", advisor);
    }

    /** Other kinds of advisors would create beans when asked for their advice. */
    private static boolean isIn(String packages, Advisor advisor) {
        Object part = advisor instanceof DefaultPointcutAdvisor plain ? plain.getAdvice() : advisor;
        return part.getClass().getName().startsWith(packages);
    }
}
