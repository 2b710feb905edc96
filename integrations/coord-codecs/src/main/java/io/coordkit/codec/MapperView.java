package io.coordkit.codec;

import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonFilter;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.lang.annotation.Annotation;
import java.lang.reflect.Member;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a mapper of Jackson 2 or 3 knows about a class.
 *
 * @param isBean whether the mapper writes the class property by property
 * @param members the fields and methods, with the annotations of mix-ins and of overridden methods
 * @param written the names of the properties that the mapper writes
 * @param ignored the names that the class or the mapper's settings exclude
 */
record MapperView(
        boolean isBean, List<Property> properties, List<Annotated> members, Set<String> written, Set<String> ignored) {
    /** For classes whose format is unknown. */
    static final MapperView OPAQUE = new MapperView(false, List.of(), List.of(), Set.of(), Set.of());

    /** @param source the getter or the field that gives the value; null if the property can only be set */
    record Property(String name, String javaName, @Nullable Member source) {}

    interface Annotations {
        <A extends Annotation> @Nullable A get(Class<A> type);
    }

    /** @param isCustom whether the member is ignored, or has its own serializer, deserializer or converter */
    record Annotated(String name, Annotations annotations, boolean isCustom) {
        /** Entities ignore these properties of Hibernate's proxies, which hold none of their data. */
        private static final Set<String> OF_PROXIES = Set.of("hibernateLazyInitializer", "handler", "fieldHandler");

        /** Whether the application has excluded the member, or has chosen what remains of it. */
        boolean isExempt() {
            JsonProperty property = annotations.get(JsonProperty.class);
            JsonFormat format = annotations.get(JsonFormat.class);
            JsonIgnoreProperties inner = annotations.get(JsonIgnoreProperties.class);
            return isCustom
                    || (property != null && property.access() == JsonProperty.Access.READ_ONLY)
                    || (property != null && property.access() == JsonProperty.Access.WRITE_ONLY)
                    || (format != null && !format.pattern().isEmpty())
                    || (inner != null && !OF_PROXIES.containsAll(List.of(inner.value())))
                    || Stream.of(JacksonInject.class, JsonBackReference.class, JsonFilter.class)
                            .anyMatch(type -> annotations.get(type) != null);
        }
    }
}
