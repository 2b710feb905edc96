package io.coordkit.spring.internal.locked;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.junit.jupiter.api.Test;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.BeanUtils;
import org.springframework.security.authorization.method.AuthorizationManagerBeforeMethodInterceptor;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.ClassUtils;

class LockAdviceOrderTest {

    /** Spring 7 has retries of its own, and puts them in front of all other advice. */
    @Test
    void retriesOfSpring_stayInsideTheLock_behindAccessChecks() {
        String type = "org.springframework.resilience.annotation.RetryAnnotationBeanPostProcessor";
        List<Advisor> retries = new ArrayList<>();
        if (ClassUtils.isPresent(type, null)) {
            Object processor = BeanUtils.instantiateClass(ClassUtils.resolveClassName(type, null));
            retries.add((Advisor) Objects.requireNonNull(ReflectionTestUtils.getField(processor, "advisor")));
        }
        Advisor lock = new DefaultPointcutAdvisor((MethodInterceptor) MethodInvocation::proceed);
        Advisor access = AuthorizationManagerBeforeMethodInterceptor.preAuthorize();
        ProxyFactory proxy = new ProxyFactory(new Object());
        proxy.addAdvisor(lock);
        proxy.addAdvisors(retries);
        proxy.addAdvisors(ExposeInvocationInterceptor.ADVISOR, access);

        LockAdviceOrder.move(proxy, lock, null);

        List<Advisor> expected = new ArrayList<>(List.of(ExposeInvocationInterceptor.ADVISOR, access, lock));
        expected.addAll(retries);
        expected.add(ExposeInvocationInterceptor.ADVISOR);
        assertThat(proxy.getAdvisors()).containsExactlyElementsOf(expected);
    }
}
