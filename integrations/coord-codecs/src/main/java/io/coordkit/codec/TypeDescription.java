package io.coordkit.codec;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Collection;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes the JSON of a type for an operator, such as {@code JSON with the properties id (text), cents (whole
 * number)}. If a serializer decides the format, it names only the class or the property. Not thread-safe.
 */
final class TypeDescription {
    private static final int MAX_LENGTH = 2_000;
    private static final String OBJECT = "object with the properties ";
    private static final OffsetDateTime TIME = OffsetDateTime.parse("2030-01-31T12:30:15Z");
    private static final List<Object> WHOLE_NUMBERS = List.of(1L, 1, (short) 1, (byte) 1, BigInteger.ONE);
    private static final List<Object> FRACTIONS = List.of(1.5, 1.5f, new BigDecimal("1.5"));
    private static final List<Object> TIMES = List.of(
            TIME,
            TIME.toInstant(),
            TIME.toZonedDateTime(),
            TIME.toLocalDateTime(),
            TIME.toLocalDate(),
            TIME.toLocalTime(),
            Date.from(TIME.toInstant()),
            Duration.ofMinutes(90));

    private final JsonCodec<?> codec;

    /** The classes around the current property. A class may contain itself. */
    private final Set<Class<?>> open = new HashSet<>();

    private int properties;

    private TypeDescription(JsonCodec<?> codec) {
        this.codec = codec;
    }

    static String of(JsonCodec<?> codec, Type type) {
        String text = new TypeDescription(codec).describe(type, Map.of());
        text = text.startsWith(OBJECT) ? text.replaceFirst("object", "JSON") : "JSON: " + text;
        return text.length() > MAX_LENGTH ? text.substring(0, MAX_LENGTH) + "..." : text;
    }

    /** @param variables the descriptions of the type variables of the class around this type */
    private String describe(Type type, Map<Type, String> variables) {
        if (type instanceof ParameterizedType generic && generic.getRawType() instanceof Class<?> raw) {
            Map<Type, String> arguments = new HashMap<>();
            String last = "";
            for (int index = 0; index < raw.getTypeParameters().length; index++) {
                last = describe(generic.getActualTypeArguments()[index], variables);
                arguments.put(raw.getTypeParameters()[index], last);
            }
            if (Collection.class.isAssignableFrom(raw) || Map.class.isAssignableFrom(raw)) {
                return (Map.class.isAssignableFrom(raw) ? "map to " : "list of ") + last;
            }
            return raw == Optional.class ? last + ", or null" : ofClass(raw, arguments);
        }
        return type instanceof Class<?> plain
                ? ofClass(MethodType.methodType(plain).wrap().returnType(), Map.of())
                : variables.getOrDefault(type, "any value");
    }

    private String ofClass(Class<?> type, Map<Type, String> variables) {
        if (type.isArray()) {
            return type == byte[].class ? "text in Base64" : "list of " + describe(type.getComponentType(), variables);
        }
        if (type.isEnum()) {
            return Stream.of(type.getEnumConstants()).map(codec::show).collect(Collectors.joining(" or "));
        }
        if (ClassLayout.isOfJdk(type)) {
            return ofJdk(type);
        }
        if (properties > MAX_LENGTH || !open.add(type)) {
            return type.getSimpleName();
        }
        try {
            JsonTypeInfo info = type.getAnnotation(JsonTypeInfo.class);
            JsonSubTypes subtypes = type.getDeclaredAnnotation(JsonSubTypes.class);
            return info == null || subtypes == null ? ofBean(type, variables) : ofSubtypes(info, subtypes);
        } finally {
            open.remove(type);
        }
    }

    private String ofJdk(Class<?> type) {
        if (type == String.class || type == Boolean.class || type == Object.class) {
            return type == String.class ? "text" : type == Boolean.class ? "true or false" : "any value";
        }
        return example(WHOLE_NUMBERS, type)
                .map(json -> "whole number" + quotes(json))
                .or(() -> example(FRACTIONS, type).map(json -> "number" + quotes(json)))
                .or(() -> example(TIMES, type).map(json -> "such as " + json))
                .orElse(type.getSimpleName());
    }

    private Optional<String> example(List<Object> examples, Class<?> type) {
        return examples.stream()
                .filter(type::isInstance)
                .map(codec::show)
                .filter(json -> !json.isEmpty())
                .findFirst();
    }

    private static String quotes(String json) {
        return json.startsWith("\"") ? " in quotes" : "";
    }

    private String ofSubtypes(JsonTypeInfo info, JsonSubTypes subtypes) {
        String property = info.property().isEmpty() ? info.use().getDefaultPropertyName() : info.property();
        boolean hasProperty = property != null && !info.include().name().startsWith("WRAPPER");
        return Stream.of(subtypes.value())
                .map(subtype -> (hasProperty ? "with " + property + " " : "as ") + '"' + name(subtype) + "\" "
                        + ofBean(subtype.value(), Map.of()))
                .collect(Collectors.joining("; or "));
    }

    private static String name(JsonSubTypes.Type subtype) {
        JsonTypeName named = subtype.value().getAnnotation(JsonTypeName.class);
        if (!subtype.name().isEmpty()) {
            return subtype.name();
        }
        return named == null ? subtype.value().getName().replaceFirst(".*\\.", "") : named.value();
    }

    private String ofBean(Class<?> type, Map<Type, String> variables) {
        MapperView view;
        try {
            view = codec.view(type);
        } catch (IOException | RuntimeException e) { // the mapper may never have to write this class
            view = MapperView.OPAQUE;
        }
        MapperView found = view;
        Set<String> computed = codec.beans.containsKey(type) ? StrictJson.computedNames(codec) : Set.of();
        String list = view.properties().stream()
                .filter(property -> found.written().contains(property.name()) && !computed.contains(property.name()))
                .map(property -> ofProperty(found, property, variables))
                .collect(Collectors.joining(", "));
        return view.isBean() && !list.isEmpty() ? OBJECT + list : type.getSimpleName();
    }

    private String ofProperty(MapperView view, MapperView.Property property, Map<Type, String> variables) {
        properties++;
        Member source = property.source();
        List<MapperView.Annotated> members = view.members().stream()
                .filter(member -> member.name().equals(property.javaName())
                        || (source != null && member.name().equals(source.getName())))
                .toList();
        if (source == null || members.stream().anyMatch(MapperView.Annotated::isExempt)) {
            return property.name();
        }
        Type type = source instanceof Method getter ? getter.getGenericReturnType() : ((Field) source).getGenericType();
        String text = describe(type, variables);
        return members.stream().anyMatch(member -> member.annotations().get(JsonUnwrapped.class) != null)
                ? text.replaceFirst("^" + OBJECT, "")
                : property.name() + " (" + text + ")";
    }
}
