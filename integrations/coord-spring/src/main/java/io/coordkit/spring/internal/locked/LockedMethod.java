package io.coordkit.spring.internal.locked;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockOptions;
import io.coordkit.lock.LockTimeoutException;
import io.coordkit.lock.Mutex;
import io.coordkit.spring.Locked;
import io.coordkit.spring.Locked.IfBusy;
import io.coordkit.spring.Locked.Mode;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.BridgeMethodResolver;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.core.env.PropertyResolver;
import org.springframework.util.ClassUtils;

/** A method with the annotation {@link Locked}, whose values are checked and parsed. Immutable. */
final class LockedMethod {
    private static final Duration DEFAULT_WAIT = Duration.ofSeconds(10);
    private static final String SCHEDULED = "org.springframework.scheduling.annotation.Scheduled";
    private static final Pattern BARE_EXPRESSION = Pattern.compile("#[A-Za-z]");

    private final Method method;
    private final String location;
    private final LockNameTemplate name;
    private final Mode mode;
    private final LockedResultKind kind;
    private final Duration wait;
    private final boolean skips;
    private final Duration atLeast;
    private final @Nullable Duration atMost;

    private LockedMethod(Method method, Locked locked, PropertyResolver properties) {
        this.method = method;
        this.location = "@Locked(\"" + locked.value() + "\") on " + ClassUtils.getQualifiedMethodName(method);
        boolean scheduled =
                MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY).isPresent(SCHEDULED);
        this.name = new LockNameTemplate(method, template(locked.value(), properties), locked.each(), location);
        this.mode = locked.mode();
        this.kind = LockedResultKind.of(method, this::refused);
        this.wait = time("maxWait", locked.maxWait(), properties).orElse(scheduled ? Duration.ZERO : DEFAULT_WAIT);
        this.skips = locked.ifBusy() == IfBusy.SKIP || (locked.ifBusy() == IfBusy.DEFAULT && scheduled);
        this.atLeast = time("atLeast", locked.atLeast(), properties).orElse(Duration.ZERO);
        this.atMost = time("atMost", locked.atMost(), properties).orElse(null);
        requireLockable();
        requireLimits();
        if (name.alwaysLocksEach()) {
            requireFitForEach();
        }
    }

    /**
     * Reads the annotation.
     *
     * @throws ConfigurationException if the method cannot be locked, or a value is malformed
     */
    static LockedMethod of(Method method, PropertyResolver properties) {
        Locked locked = LockedAnnotations.find(method);
        // Lambdas and bridge methods lack the names of the parameters.
        Method written = ClassUtils.isLambdaClass(method.getDeclaringClass())
                ? ClassUtils.getInterfaceMethodIfPossible(method, method.getDeclaringClass())
                : BridgeMethodResolver.findBridgedMethod(method);
        return new LockedMethod(written, locked, properties);
    }

    private void requireLockable() {
        int modifiers = method.getModifiers();
        if (Modifier.isPrivate(modifiers) || Modifier.isFinal(modifiers) || Modifier.isStatic(modifiers)) {
            throw refused(
                    "the method is private, final or static, so Spring cannot add the lock. Change its modifiers");
        }
        if (LockedAnnotations.count(method) > 1) {
            throw refused("the method has several annotations with @Locked, but can have only one lock. Remove one");
        }
        Class<?> result = method.getReturnType();
        if (skips && result.isPrimitive() && result != void.class && result != boolean.class) {
            throw refused(
                    "a skipped method has no result of type " + result + ". Return an Optional, or set ifBusy=FAIL");
        }
    }

    /** Rejects what does not work with a collection in the name. Some expressions show only in a call that they are one. */
    void requireFitForEach() {
        String oneLock = ". For one lock on a composite key, append .toString() to the expression";
        if (List.of(method.getParameterTypes()).contains(Hold.class)) {
            throw refused("each element of the collection has its own lock and hold. Change the Hold parameter to a"
                    + " MultiHold" + oneLock);
        }
        if (hasMinimum()) {
            throw refused("atLeast does not work with a lock for each element: a call that gets only some of its locks"
                    + " would keep them without running. Remove atLeast" + oneLock);
        }
    }

    private void requireLimits() {
        if (!atLeast.isZero() && mode != Mode.MUTEX) {
            throw refused("a read-write lock has no minimum time. Remove atLeast or mode");
        }
        Duration end = atMost;
        if (end == null) {
            if (!atLeast.isZero()) {
                throw refused("atLeast also needs atMost, the time after which the lock ends even if the method hangs");
            }
            return;
        }
        if (atLeast.compareTo(end) > 0) {
            throw refused("atLeast must not be longer than atMost");
        }
        try {
            var _ = LockOptions.DEFAULTS.withTtl(end);
        } catch (IllegalArgumentException e) {
            throw refused("atMost has the limits of a TTL: " + e.getMessage());
        }
    }

    ConfigurationException refused(String why) {
        return new ConfigurationException(location + ": " + why);
    }

    private String template(String text, PropertyResolver properties) {
        if (BARE_EXPRESSION.matcher(text).find() && !text.contains("#{")) {
            throw refused("expressions must be in braces, as in #{#sku}");
        }
        String resolved = resolve(text, properties);
        if (resolved.isBlank()) {
            throw refused("the name of the lock is missing");
        }
        return resolved;
    }

    private String resolve(String text, PropertyResolver properties) {
        try {
            return properties.resolveRequiredPlaceholders(text);
        } catch (IllegalArgumentException e) {
            throw refused(e.getMessage() + ". Set this property");
        }
    }

    private Optional<Duration> time(String attribute, String text, PropertyResolver properties) {
        String value = resolve(text, properties);
        if (value.isEmpty()) {
            return Optional.empty();
        }
        try {
            Duration time = DurationStyle.detectAndParse(value);
            if (!time.isNegative()) {
                return Optional.of(time);
            }
        } catch (IllegalArgumentException e) {
            throw refused(attribute + " must be a duration such as 5s, was '" + LogText.excerpt(value) + "'");
        }
        throw refused(attribute + " must not be negative, was '" + LogText.excerpt(value) + "'");
    }

    Method method() {
        return method;
    }

    LockNameTemplate name() {
        return name;
    }

    boolean hasMinimum() {
        return !atLeast.isZero();
    }

    Mode mode() {
        return mode;
    }

    LockedResultKind kind() {
        return kind;
    }

    Duration longestWait() {
        return wait;
    }

    @Nullable
    Duration atMost() {
        return atMost;
    }

    boolean skips() {
        return skips;
    }

    LockTimeoutException busy(String lock) {
        return new LockTimeoutException(lock, "stayed busy for " + LogText.duration(wait), null);
    }

    /** Returns this lock with the timeouts of the annotation. */
    Mutex limited(Mutex mutex) {
        return atMost == null ? mutex : mutex.withLease(atLeast, atMost);
    }

    /** Returns what the caller gets if the method is skipped, or what its future completes with. */
    @Nullable
    Object skipped() {
        Class<?> type = LockedResultKind.resultOf(method);
        if (type == boolean.class || type == Boolean.class) {
            return false;
        }
        return type == Optional.class ? Optional.empty() : null;
    }

    @Override
    public String toString() {
        return location;
    }
}
