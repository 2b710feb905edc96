package io.coordkit.spring.internal.locked;

import io.coordkit.spring.Locked;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.core.annotation.AliasFor;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotationSelectors;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.core.annotation.RepeatableContainers;

/**
 * Reads {@link Locked} from a method, also through the application's own annotations. Spring 6 lets their attributes
 * override those of the same name even without {@code @AliasFor}. But such an annotation may have a {@code mode} or
 * {@code each} for its own purposes. So only an {@code @AliasFor} overrides these two, as in Spring 7.
 */
final class LockedAnnotations {
    private static final List<String> COMMON_NAMES = List.of("each", "mode");

    private LockedAnnotations() {}

    /** Returns the annotation of the method, or of one that it overrides. */
    static Locked find(Method method) {
        MergedAnnotation<Locked> merged = MergedAnnotations.from(
                        method, SearchStrategy.TYPE_HIERARCHY, RepeatableContainers.none())
                .get(Locked.class, null, MergedAnnotationSelectors.firstDirectlyDeclared());
        if (!merged.isPresent()) {
            throw new IllegalArgumentException(method + " has no annotation @Locked");
        }
        return read(merged);
    }

    /** Returns how many different annotations the method itself has. */
    static long count(Method method) {
        return MergedAnnotations.from(method, SearchStrategy.INHERITED_ANNOTATIONS, RepeatableContainers.none()).stream(
                        Locked.class)
                .map(LockedAnnotations::read)
                .distinct()
                .count();
    }

    private static Locked read(MergedAnnotation<Locked> merged) {
        Map<String, Object> values = new HashMap<>(
                merged.filterAttributes(name -> !COMMON_NAMES.contains(name)).asMap());
        COMMON_NAMES.forEach(name -> values.put(name, value(merged, name)));
        return MergedAnnotation.of(Locked.class, values).synthesize();
    }

    private static Object value(MergedAnnotation<Locked> merged, String name) {
        MergedAnnotation<?> carrier = merged.getMetaSource();
        return carrier == null || hasAlias(merged, name)
                ? merged.getValue(name).orElseThrow()
                : Objects.requireNonNull(
                        AnnotationUtils.getValue(carrier.getType().getAnnotation(Locked.class), name));
    }

    private static boolean hasAlias(MergedAnnotation<Locked> merged, String name) {
        return merged.getMetaTypes().stream()
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .anyMatch(attribute -> isAliasFor(attribute, name));
    }

    private static boolean isAliasFor(Method attribute, String name) {
        AliasFor alias = attribute.getAnnotation(AliasFor.class);
        if (alias == null || alias.annotation() != Locked.class) {
            return false;
        }
        String target = alias.attribute().isEmpty() ? alias.value() : alias.attribute();
        return name.equals(target.isEmpty() ? attribute.getName() : target);
    }
}
