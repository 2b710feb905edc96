package io.coordkit.spring.internal.locked;

import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.LockTimeoutException;
import io.coordkit.lock.MultiHold;
import io.coordkit.spring.Locked;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ClassUtils;

/** One run of a {@link Locked} method: a call, or one subscription to its result. */
final class LockedCall {
    private static final Logger log = LoggerFactory.getLogger(Locked.class);

    private final LockedMethod method;
    private final ProxyMethodInvocation invocation;
    private final List<LockKey> keys;
    private final boolean locksEach;
    private final ScheduledJob.@Nullable Run scheduled;
    private volatile boolean committed;

    /** @param invocation is used only by this object */
    LockedCall(LockedMethod method, ProxyMethodInvocation invocation, BeanFactory beans) {
        this.method = method;
        this.invocation = invocation;
        LockNameTemplate.Names names = method.name().of(target(), invocation.getArguments(), beans);
        this.locksEach = names.ofElements();
        if (locksEach) {
            method.requireFitForEach();
        }
        this.keys = names.all().stream()
                .map(name -> new LockKey(name, method.mode()))
                .toList();
        this.scheduled = SchedulerCalls.runOf(invocation);
    }

    private Object target() {
        return Objects.requireNonNullElse(invocation.getThis(), invocation.getProxy());
    }

    LockedMethod method() {
        return method;
    }

    /** Returns whether the name has a collection, so that the call has any number of locks. Otherwise it has one. */
    boolean locksEach() {
        return locksEach;
    }

    /** Returns null unless the scheduler has made this call. */
    ScheduledJob.@Nullable Run scheduled() {
        return scheduled;
    }

    /** Returns the locks in the order in which they are acquired. */
    List<LockKey> keys() {
        return keys;
    }

    /** Returns the names of the locks, for messages. */
    String name() {
        return keys.stream().map(LockKey::name).collect(Collectors.joining(", "));
    }

    /** Returns whether one of the locks has this name. */
    boolean needs(String name) {
        return keys.contains(new LockKey(name, method.mode()));
    }

    /** Splits a hold of this call into those of its locks. */
    Map<LockKey, Hold> byKey(Hold hold) {
        List<Hold> parts = HoldGroup.partsOf(hold);
        Map<LockKey, Hold> byKey = new HashMap<>();
        for (int i = 0; i < keys.size(); i++) {
            byKey.put(keys.get(i), parts.get(i));
        }
        return byKey;
    }

    /** Returns the name that Spring gives to the transaction if the method is {@code @Transactional}. */
    String transactionName() {
        return ClassUtils.getQualifiedMethodName(invocation.getMethod(), AopUtils.getTargetClass(target()));
    }

    /** Whether a transaction with that name can only be that of an overload. Needs {@code spring-tx}. */
    boolean onlyAnOverloadIsTransactional() {
        return LostLockCommitCheck.onlyAnOverloadIsTransactional(
                invocation.getMethod(), AopUtils.getTargetClass(target()));
    }

    /** Runs the inner advice and the method, which gets the hold if it has a parameter for it. */
    @Nullable
    Object proceed(Hold hold) throws Exception {
        @Nullable Object[] arguments = invocation.getArguments().clone();
        Class<?>[] types = method.method().getParameterTypes();
        for (int i = 0; i < arguments.length; i++) {
            if (types[i] == Hold.class) {
                arguments[i] = hold;
            } else if (types[i] == MultiHold.class) {
                arguments[i] = hold instanceof HoldGroup group ? group.asMultiHold() : MultiHold.of(List.of(hold));
            }
        }
        invocation.setArguments(arguments);
        try {
            return invocation.proceed();
        } catch (Exception | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new UndeclaredThrowableException(e);
        }
    }

    /** Returns whether the method is skipped because its request for the lock has failed in this way. */
    boolean isSkippedAfter(Throwable failure) {
        boolean skipped = method.skips() && failure instanceof LockTimeoutException;
        if (skipped) {
            log.debug("Lock '{}' is busy, so {} is skipped", LogText.escape(LogText.excerpt(name())), method.method());
        }
        return skipped;
    }

    /** Notes that a transaction of this call was not stopped before its commit. */
    void committed() {
        committed = true;
    }

    /** Keeps the caller from taking the loss for a rollback of transactions that were committed before. */
    LockLostException explained(LockLostException lost) {
        if (!committed) {
            return lost;
        }
        LockLostException explained = new LockLostException(
                lost.lockName(),
                "lost after " + method.method().getName() + " had committed a transaction, which is NOT rolled back."
                        + " Check its data before you repeat the call",
                lost);
        Arrays.stream(lost.getSuppressed()).forEach(explained::addSuppressed);
        return explained;
    }
}
