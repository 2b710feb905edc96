package io.coordkit.codec;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonFilter;
import com.fasterxml.jackson.annotation.JsonIgnoreType;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a class that must arrive. It leaves out those that are transient, generated, or excluded for Jackson.
 *
 * @param hasOwnFormat whether a serializer decides what is written, so that the fields say nothing
 * @param names the names of the properties in JSON
 * @param unwritten the fields that other classes can see, but for which no property can stand
 */
record ClassLayout(boolean hasOwnFormat, Set<String> names, List<DataField> fields, List<DataField> unwritten) {
    private static final Pattern AFFIXES = Pattern.compile("^(get|set|is|m|cached|memoized|lazy)(?=[A-Z])|Cache$|_");

    static ClassLayout of(Class<?> type, MapperView view) {
        boolean hasOwnFormat = isOfJdk(type)
                || type.isAnnotationPresent(JsonFilter.class)
                || !(view.isBean() || type.isRecord() || extendsCollection(type));
        List<DataField> fields = new ArrayList<>();
        Set<String> exempt = exempt(view);
        Map<String, Member> sources = new HashMap<>();
        for (MapperView.Property property : view.properties()) {
            if (property.source() != null) {
                sources.put(stem(property.javaName()), property.source());
            }
        }
        for (Class<?> owner = type; !hasOwnFormat && !isOfJdk(owner); owner = owner.getSuperclass()) {
            for (Field field : owner.getDeclaredFields()) {
                String stem = stem(field.getName());
                if (holdsData(field) && !exempt.contains(stem)) {
                    fields.add(dataField(field, sources.remove(stem)));
                }
            }
        }
        Set<String> names =
                view.properties().stream().map(MapperView.Property::name).collect(Collectors.toSet());
        List<DataField> hidden = fields.stream()
                .filter(field -> !field.isProperty())
                .filter(field -> names.isEmpty()
                        || field.accessor() != null
                        || !Modifier.isPrivate(field.field().getModifiers()))
                .toList();
        // A getter of another name may write such a field. But one such as isValid() writes only a boolean.
        if (hidden.stream().noneMatch(field -> boxed(field.field().getType()) == Boolean.class)) {
            sources.values()
                    .removeIf(source ->
                            source instanceof Method getter && boxed(getter.getReturnType()) == Boolean.class);
        }
        boolean mayBeWritten = !view.isBean()
                || !exempt.containsAll(sources.keySet())
                || view.members().stream()
                        .anyMatch(member -> member.annotations().get(JsonAnyGetter.class) != null);
        return new ClassLayout(hasOwnFormat, names, fields, mayBeWritten ? List.of() : hidden);
    }

    static boolean isOfJdk(Class<?> type) {
        ClassLoader loader = type.getClassLoader();
        return loader == null || loader.equals(ClassLoader.getPlatformClassLoader());
    }

    /** Of a subclass of {@code ArrayList} or {@code HashMap}, Jackson writes only the elements. */
    private static boolean extendsCollection(Class<?> type) {
        return Stream.of(ArrayList.class, HashSet.class, HashMap.class).anyMatch(base -> base.isAssignableFrom(type));
    }

    private static Set<String> exempt(MapperView view) {
        Set<String> exempt = new HashSet<>();
        view.ignored().forEach(name -> exempt.add(stem(name)));
        view.members().stream()
                .filter(MapperView.Annotated::isExempt)
                .forEach(member -> exempt.add(stem(member.name())));
        for (MapperView.Property property : view.properties()) {
            boolean isRemoved = view.isBean()
                    && property.source() != null
                    && !view.written().contains(property.name());
            if (isRemoved || view.ignored().contains(property.name())) {
                exempt.add(stem(property.javaName()));
            }
        }
        return exempt;
    }

    /** Kotlin, Lombok and proxies put a dollar sign into the names of their own fields. */
    private static boolean holdsData(Field field) {
        return (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
                && !field.isSynthetic()
                && !field.getName().contains("$")
                && !field.getType().isAnnotationPresent(JsonIgnoreType.class);
    }

    private static DataField dataField(Field field, @Nullable Member source) {
        Method accessor = source instanceof Method getter ? getter : source == null ? namedLike(field) : null;
        if (field.trySetAccessible()
                && accessor != null
                && mayRound(boxed(field.getType()), boxed(accessor.getReturnType()))) {
            accessor = null;
        }
        return new DataField(field, source != null, accessor != null && accessor.trySetAccessible() ? accessor : null);
    }

    /** Such a getter gives the same number for a value and for its rounded copy. */
    private static boolean mayRound(Class<?> field, Class<?> getter) {
        return field != getter && Number.class.isAssignableFrom(field) && Number.class.isAssignableFrom(getter);
    }

    private static @Nullable Method namedLike(Field field) {
        return Arrays.stream(field.getDeclaringClass().getDeclaredMethods())
                .filter(method -> method.getParameterCount() == 0 && !Modifier.isStatic(method.getModifiers()))
                .filter(method -> boxed(method.getReturnType()).isAssignableFrom(boxed(field.getType())))
                .filter(method -> stem(method.getName()).equals(stem(field.getName())))
                .findFirst()
                .orElse(null);
    }

    private static Class<?> boxed(Class<?> type) {
        return MethodType.methodType(type).wrap().returnType();
    }

    /** Gives {@code total}, {@code getTotal} and {@code cachedTotal} the same name. */
    private static String stem(String name) {
        return AFFIXES.matcher(name).replaceAll("").toLowerCase(Locale.ROOT);
    }
}
