package io.coordkit.spring.internal.participant;

import io.coordkit.ConfigurationException;
import io.coordkit.spring.Participant;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.tcc.OutsideSteps;
import io.coordkit.txn.tcc.StepContext;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** One of the steps of a {@link Participant}. It is called through the bean's proxy. Immutable. */
final class StepMethod {
    private static final Set<Integer> LEAVING = Set.of(
            TransactionDefinition.PROPAGATION_REQUIRES_NEW,
            TransactionDefinition.PROPAGATION_NOT_SUPPORTED,
            TransactionDefinition.PROPAGATION_NEVER);

    private static final Set<Class<?>> ABOUT_STEP = Set.of(BranchCall.class, StepContext.class);

    private final Object bean;
    private final Class<?> type;
    private final Method declared;
    private final String shown;
    private final Method invocable;

    /** @throws ConfigurationException unless the bean has exactly one such method, which can run in a transaction */
    StepMethod(Object bean, Class<? extends Annotation> annotation) {
        this.bean = bean;
        this.type = typeOf(bean);
        Set<Method> found = annotated(bean, annotation);
        if (found.isEmpty() && bean instanceof OutsideSteps) {
            throw new ConfigurationException(
                    "The participant " + type.getName()
                            + " makes outside calls, so it needs a guarantee. Remove @Participant."
                            + " Define a bean of the type ParticipantSteps with the participant's name, and return steps.withGuarantee(...)");
        }
        if (found.size() != 1) {
            throw new ConfigurationException("The participant " + type.getName() + " has " + found.size()
                    + " methods with @" + annotation.getSimpleName() + ". It needs exactly one");
        }
        this.declared = found.iterator().next();
        this.shown = "@" + annotation.getSimpleName() + " method " + type.getName() + "." + declared.getName();
        this.invocable = onProxy();
        requireTransactionsThread();
    }

    private static Class<?> typeOf(Object bean) {
        return ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(bean));
    }

    static Set<Method> annotated(Object bean, Class<? extends Annotation> annotation) {
        return MethodIntrospector.selectMethods(typeOf(bean), (ReflectionUtils.MethodFilter)
                method -> AnnotatedElementUtils.hasAnnotation(method, annotation));
    }

    private Method onProxy() {
        int modifiers = declared.getModifiers();
        if (Modifier.isPrivate(modifiers)
                || Modifier.isStatic(modifiers)
                || (Modifier.isFinal(modifiers) && AopUtils.isCglibProxy(bean))) {
            throw mistake("is private, static or final, so Spring cannot call it through a proxy. Remove that word");
        }
        try {
            Method method = AopUtils.selectInvocableMethod(declared, bean.getClass());
            ReflectionUtils.makeAccessible(method);
            return method;
        } catch (IllegalStateException e) {
            throw mistake("is missing on the bean's proxy. Declare it in an interface of the bean");
        }
    }

    private void requireTransactionsThread() {
        Class<?> returned = returned().toClass();
        if (AnnotatedElementUtils.hasAnnotation(declared, Async.class)
                || AnnotatedElementUtils.hasAnnotation(type, Async.class)
                || Future.class.isAssignableFrom(returned)
                || CompletionStage.class.isAssignableFrom(returned)
                || ReactiveAdapterRegistry.getSharedInstance().getAdapter(returned) != null
                || KotlinDetector.isSuspendingFunction(declared)) {
            throw mistake("is asynchronous, so it would write outside of its transaction. Let it finish its work"
                    + " before it returns");
        }
        TransactionAttribute own =
                new AnnotationTransactionAttributeSource(false).getTransactionAttribute(declared, type);
        if (own != null && LEAVING.contains(own.getPropagationBehavior())) {
            throw mistake("would leave the participant's transaction. Remove the propagation of its @Transactional");
        }
        if (own != null && own.getIsolationLevel() != TransactionDefinition.ISOLATION_DEFAULT) {
            throw mistake("joins the participant's transaction, so the isolation of its @Transactional has no effect."
                    + " Remove it. Lock the rows instead, or set the isolation on the pool");
        }
    }

    /** Returns the value of an annotation on the method, or else on its class. */
    Optional<String> annotationValue(String annotation) {
        return Stream.<AnnotatedElement>of(declared, type)
                .map(element -> MergedAnnotations.from(element, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY))
                .flatMap(all -> all.get(annotation).getValue("value", String.class).stream())
                .findFirst();
    }

    ConfigurationException mistake(String what) {
        return new ConfigurationException("The " + shown + " " + what);
    }

    /** The types of the parameters, without those that describe the step. */
    List<ResolvableType> values() {
        return IntStream.range(0, declared.getParameterCount())
                .filter(index -> !ABOUT_STEP.contains(declared.getParameterTypes()[index]))
                .mapToObj(index -> GenericTypeResolver.resolveType(declared.getGenericParameterTypes()[index], type))
                .map(ResolvableType::forType)
                .toList();
    }

    ResolvableType returned() {
        return ResolvableType.forType(GenericTypeResolver.resolveType(declared.getGenericReturnType(), type));
    }

    /** @param values for the parameters of {@link #values}; further ones are ignored */
    @Nullable
    Object invoke(StepContext step, @Nullable Object... values) throws SQLException {
        Iterator<@Nullable Object> next = Arrays.asList(values).iterator();
        Object[] arguments = Arrays.stream(declared.getParameterTypes())
                .map(parameter -> parameter == BranchCall.class
                        ? step.call()
                        : parameter == StepContext.class ? step : next.next())
                .toArray();
        return invokeWith(arguments);
    }

    int parameterCount() {
        return declared.getParameterCount();
    }

    /** @param arguments one for each parameter */
    @Nullable
    Object invokeWith(Object... arguments) throws SQLException {
        try {
            return invocable.invoke(bean, arguments);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("The " + shown + " cannot be called", e);
        } catch (InvocationTargetException e) {
            Throwable failure = e.getTargetException();
            if (failure instanceof SQLException sql) {
                throw sql;
            }
            if (failure instanceof Error error) {
                throw error;
            }
            throw failure instanceof RuntimeException unchecked
                    ? unchecked
                    : new TxnException("The " + shown + " has thrown " + failure, failure);
        }
    }
}
