package io.coordkit.spring.internal.locked;

import io.coordkit.ConfigurationException;
import io.coordkit.spring.Locked;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.expression.BeanFactoryResolver;
import org.springframework.context.expression.MethodBasedEvaluationContext;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.ParameterNameDiscoverer;
import org.springframework.expression.EvaluationException;
import org.springframework.expression.Expression;
import org.springframework.expression.ExpressionException;
import org.springframework.expression.ParserContext;
import org.springframework.expression.common.CompositeStringExpression;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;

/** The name of the lock of a {@link Locked} method: text with SpEL expressions. Thread-safe. */
final class LockNameTemplate {
    private static final Logger log = LoggerFactory.getLogger(Locked.class);
    private static final ParameterNameDiscoverer NAMES = new DefaultParameterNameDiscoverer();
    /** What {@link Object#toString} returns. The first group is the class, and the second one marks an array. */
    private static final Pattern HASH =
            Pattern.compile("(?:(?<![\\w.$])([\\w.$]++)|(\\[(?:[ZBCSIJFD]|L[\\w.$]++;)))@[0-9a-f]{1,8}");

    private final Method method;
    private final String location;
    private final List<Expression> parts;
    private final AtomicBoolean warned = new AtomicBoolean();

    /**
     * @param location the annotation and its method, for messages
     * @throws ConfigurationException if an expression is malformed, or names a parameter that the method lacks
     */
    LockNameTemplate(Method method, String template, String location) {
        this.method = method;
        this.location = location;
        try {
            Expression parsed = new SpelExpressionParser().parseExpression(template, ParserContext.TEMPLATE_EXPRESSION);
            this.parts = parsed instanceof CompositeStringExpression several
                    ? List.of(several.getExpressions())
                    : List.of(parsed);
        } catch (ExpressionException e) {
            throw new ConfigurationException(location + ": " + e.getMessage());
        }
        for (Expression part : parts) {
            if (part instanceof SpelExpression expression) {
                requireParameters(expression.getAST());
            }
        }
    }

    /** SpEL takes an unknown variable as null, so that different locks would get one name. */
    private void requireParameters(SpelNode node) {
        if (node instanceof VariableReference && !isKnown(node.toStringAST().substring(1))) {
            String[] names = NAMES.getParameterNames(method);
            throw new ConfigurationException(location + ": the method has no parameter " + node.toStringAST() + ". "
                    + (names == null
                            ? "Compile it with the option -parameters"
                            : "Its parameters are " + List.of(names)));
        }
        for (int i = 0; i < node.getChildCount(); i++) {
            requireParameters(node.getChild(i));
        }
    }

    private boolean isKnown(String variable) {
        for (int i = 0; i < method.getParameterCount(); i++) {
            if (variable.equals("a" + i) || variable.equals("p" + i)) {
                return true;
            }
        }
        String[] names = NAMES.getParameterNames(method);
        return variable.equals("this")
                || variable.equals("root")
                || (names != null && Arrays.asList(names).contains(variable));
    }

    /** Returns the text around the expressions, such as {@code sku:#{}}. Empty if there is none. */
    Optional<String> pattern() {
        return parts.stream().allMatch(SpelExpression.class::isInstance)
                ? Optional.empty()
                : Optional.of(parts.stream()
                        .map(part -> part instanceof SpelExpression ? "#{}" : part.getExpressionString())
                        .collect(Collectors.joining()));
    }

    /**
     * Returns the name for a call with these arguments.
     *
     * @throws IllegalArgumentException if a part is null, or would differ from process to process
     */
    String of(Object target, @Nullable Object[] arguments, BeanFactory beans) {
        MethodBasedEvaluationContext context = context(target, arguments, beans);
        StringBuilder name = new StringBuilder();
        for (Expression part : parts) {
            name.append(text(part, valueOf(part, context), arguments));
        }
        return name.toString();
    }

    /**
     * Returns one name for each element of the call's collection, sorted and without duplicates.
     *
     * @throws IllegalArgumentException as {@link #of} does, and unless exactly one part is a collection or an array
     */
    Set<String> ofEach(Object target, @Nullable Object[] arguments, BeanFactory beans) {
        MethodBasedEvaluationContext context = context(target, arguments, beans);
        StringBuilder before = new StringBuilder();
        StringBuilder after = new StringBuilder();
        List<String> elements = null;
        for (Expression part : parts) {
            Object value = valueOf(part, context);
            Object many = ObjectUtils.isArray(value) ? Arrays.asList(ObjectUtils.toObjectArray(value)) : value;
            if (!(many instanceof Collection<?> collection)) {
                (elements == null ? before : after).append(text(part, value, arguments));
            } else if (elements == null) {
                elements = collection.stream()
                        .map(element -> elementText(part, element, arguments))
                        .toList();
            } else {
                throw refused(part, "is a second collection, but each = true takes only one");
            }
        }
        if (elements == null) {
            throw new IllegalArgumentException(location + ": each = true needs an expression that returns a collection"
                    + " or an array, as in sku:#{#skus}");
        }
        return elements.stream().map(text -> before + text + after).collect(Collectors.toCollection(TreeSet::new));
    }

    private MethodBasedEvaluationContext context(Object target, @Nullable Object[] arguments, BeanFactory beans) {
        MethodBasedEvaluationContext context = new MethodBasedEvaluationContext(target, method, arguments, NAMES);
        context.setBeanResolver(new BeanFactoryResolver(beans));
        return context;
    }

    private String elementText(Expression part, @Nullable Object element, @Nullable Object[] arguments) {
        if (element == null) {
            throw refused(part, "contains null, which names no lock");
        }
        if (element instanceof Collection) { // such as the projection #orders.![skus]
            throw refused(part, "contains a collection, whose elements would not be locked. Flatten it");
        }
        return text(part, element, arguments);
    }

    private String text(Expression part, @Nullable Object value, @Nullable Object[] arguments) {
        if (value == null) {
            throw refused(part, "is null, so the lock has no name");
        }
        String shown = value.toString();
        if (part instanceof SpelExpression && shown.indexOf('@') >= 0) {
            typeWithoutText(value, shown, arguments).ifPresent(type -> {
                throw refused(
                        part,
                        "contains a " + type + " without a toString method, so one key would have several locks."
                                + " Use one of its properties, as in #{#order.id}");
            });
        }
        if ((value instanceof Collection || value instanceof Map) && !warned.getAndSet(true)) {
            log.warn(
                    "{}: #{{}} is a {}, but names ONE lock, which does not exclude calls that lock some of the same"
                            + " elements. Set each = true to lock each {}. If it is a composite key, append .toString()"
                            + " to the expression, which keeps the name",
                    location,
                    part.getExpressionString(),
                    value instanceof Map ? "map" : "collection",
                    value instanceof Map ? "key, and append .keySet()" : "element");
        }
        return shown;
    }

    private @Nullable Object valueOf(Expression part, MethodBasedEvaluationContext context) {
        try {
            return part.getValue(context);
        } catch (EvaluationException e) {
            throw new IllegalArgumentException(
                    location + ": #{" + part.getExpressionString() + "} fails: " + e.getSimpleMessage(), e);
        }
    }

    /** Also finds such an object inside a list, a record or a concatenation. The caller's own texts stay as they are. */
    private Optional<String> typeWithoutText(Object value, String shown, @Nullable Object[] arguments) {
        List<Object> given = Arrays.stream(arguments).filter(Objects::nonNull).toList();
        return Stream.concat(Stream.of(value), given.stream())
                .filter(each -> shown.contains(each.getClass().getName() + "@") && hasNoText(each.getClass()))
                .map(each -> each.getClass().getTypeName())
                .findFirst()
                .or(() -> HASH.matcher(shown)
                        .results()
                        .filter(found -> given.stream()
                                .noneMatch(each -> each instanceof String text && text.contains(found.group())))
                        .filter(found -> found.group(2) != null || hasNoText(found.group(1)))
                        .map(found -> found.group(2) != null ? "Java array" : found.group(1))
                        .findFirst());
    }

    private boolean hasNoText(String type) {
        ClassLoader loader = method.getDeclaringClass().getClassLoader();
        return ClassUtils.isPresent(type, loader) && hasNoText(ClassUtils.resolveClassName(type, loader));
    }

    private static boolean hasNoText(Class<?> type) {
        Method toString = ClassUtils.getMethodIfAvailable(type, "toString");
        return toString != null && toString.getDeclaringClass() == Object.class;
    }

    private IllegalArgumentException refused(Expression part, String why) {
        return new IllegalArgumentException(location + ": #{" + part.getExpressionString() + "} " + why);
    }
}
