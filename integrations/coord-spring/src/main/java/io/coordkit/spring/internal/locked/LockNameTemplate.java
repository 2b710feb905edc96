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
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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
import org.springframework.expression.spel.ast.OpPlus;
import org.springframework.expression.spel.ast.StringLiteral;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;

/** The name of the lock of a {@link Locked} method: text with SpEL expressions. Thread-safe. */
final class LockNameTemplate {
    private static final ParameterNameDiscoverer NAMES = new DefaultParameterNameDiscoverer();
    private static final JoinedElements CONVERTER = new JoinedElements();
    /** What {@link Object#toString} returns. The first group is the class, and the second one marks an array. */
    private static final Pattern HASH =
            Pattern.compile("(?:(?<![\\w.$])([\\w.$]++)|(\\[(?:[ZBCSIJFD]|L[\\w.$]++;)))@[0-9a-f]{1,8}");

    private final Method method;
    private final String location;
    private final List<Expression> parts;
    private final boolean each;

    /**
     * @param each see {@link Locked#each}
     * @param location the annotation and its method, for messages
     * @throws ConfigurationException if an expression is malformed, or names a parameter that the method lacks
     */
    LockNameTemplate(Method method, String template, boolean each, String location) {
        this.each = each;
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
        return variable.equals("this")
                || variable.equals("root")
                || typeOf(variable).isPresent();
    }

    private Optional<Class<?>> typeOf(String variable) {
        String[] names = NAMES.getParameterNames(method);
        Class<?>[] types = method.getParameterTypes();
        for (int i = 0; i < types.length; i++) {
            if (variable.equals("a" + i)
                    || variable.equals("p" + i)
                    || (names != null && i < names.length && variable.equals(names[i]))) {
                return Optional.of(types[i]);
            }
        }
        return Optional.empty();
    }

    /** Returns whether the node is a parameter that is declared as a collection or a map. */
    private boolean isCollection(SpelNode node) {
        return node instanceof VariableReference
                && typeOf(node.toStringAST().substring(1))
                        .filter(type -> Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type))
                        .isPresent();
    }

    /** Returns whether it is known before any call that the name has a collection. */
    boolean alwaysLocksEach() {
        return each
                || parts.stream().anyMatch(part -> part instanceof SpelExpression spel && isCollection(spel.getAST()));
    }

    /**
     * Returns the text around the values, such as {@code sku:#{}}. Empty if it has no letter or digit, because it then
     * says nothing about the name.
     */
    Optional<String> pattern() {
        return Optional.of(parts.stream()
                        .map(part -> part instanceof SpelExpression spel
                                ? pattern(spel.getAST())
                                : part.getExpressionString())
                        .collect(Collectors.joining()))
                .filter(text -> text.codePoints().anyMatch(Character::isLetterOrDigit));
    }

    private static String pattern(SpelNode node) {
        if (node instanceof OpPlus && node.getChildCount() == 2) {
            return pattern(node.getChild(0)) + pattern(node.getChild(1));
        }
        return node instanceof StringLiteral text
                ? String.valueOf(text.getLiteralValue().getValue())
                : "#{}";
    }

    /**
     * The names of a call's locks, sorted and without duplicates.
     *
     * @param ofElements whether they come from a collection. Otherwise there is one name
     */
    record Names(Set<String> all, boolean ofElements) {}

    /**
     * Returns the names for a call with these arguments.
     *
     * @throws IllegalArgumentException if a part is null, would differ from process to process, joins elements to
     *     one text, or is a second collection
     */
    Names of(Object target, @Nullable Object[] arguments, BeanFactory beans) {
        MethodBasedEvaluationContext context = context(target, arguments, beans);
        StringBuilder before = new StringBuilder();
        StringBuilder after = new StringBuilder();
        List<String> elements = null;
        for (Expression part : parts) {
            Object value = valueOf(part, context);
            Collection<?> collection = elementsOf(value);
            if (collection == null) {
                (elements == null ? before : after).append(text(part, value, arguments));
            } else if (elements == null) {
                elements = collection.stream()
                        .map(element -> elementText(part, element, arguments))
                        .toList();
            } else {
                throw refused(
                        part,
                        "is a second collection, but a name can have only one. If it is a composite key, append"
                                + " .toString()");
            }
        }
        if (elements != null) {
            return new Names(
                    elements.stream().map(text -> before + text + after).collect(Collectors.toCollection(TreeSet::new)),
                    true);
        }
        if (each) {
            throw new IllegalArgumentException(location + ": each = true needs an expression that returns a collection,"
                    + " a map or an array, as in sku:#{#skus}");
        }
        return new Names(Set.of(before.toString()), false);
    }

    /** An array needs {@link Locked#each}, because a {@code byte[]} is rather one key than many. */
    private @Nullable Collection<?> elementsOf(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            return map.keySet();
        }
        if (each && ObjectUtils.isArray(value)) {
            return Arrays.asList(ObjectUtils.toObjectArray(value));
        }
        return value instanceof Collection<?> collection ? collection : null;
    }

    private MethodBasedEvaluationContext context(Object target, @Nullable Object[] arguments, BeanFactory beans) {
        MethodBasedEvaluationContext context = new MethodBasedEvaluationContext(target, method, arguments, NAMES);
        context.setBeanResolver(new BeanFactoryResolver(beans));
        context.setTypeConverter(CONVERTER);
        return context;
    }

    private String elementText(Expression part, @Nullable Object element, @Nullable Object[] arguments) {
        if (element == null) {
            throw refused(part, "contains null, which names no lock");
        }
        if (element instanceof Collection || element instanceof Map) { // such as the projection #orders.![skus]
            throw refused(part, "contains a collection, whose elements would not be locked. Flatten it");
        }
        return text(part, element, arguments);
    }

    private String text(Expression part, @Nullable Object value, @Nullable Object[] arguments) {
        if (value == null) {
            throw refused(part, "is null, so the lock has no name");
        }
        if (JoinedElements.hasElements(value)) {
            throw refused(part, JoinedElements.REJECTION);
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
