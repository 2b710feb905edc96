package io.coordkit.codec;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.ser.impl.UnknownSerializer;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Asks a mapper of Jackson 2 how it writes a class. */
final class Jackson2Views {
    private Jackson2Views() {}

    static MapperView of(ObjectMapper mapper, Class<?> type) throws IOException {
        SerializationConfig config = mapper.getSerializationConfig();
        BeanDescription bean = config.introspect(mapper.constructType(type));
        var serializer = mapper.getSerializerProviderInstance().findValueSerializer(type);
        List<MapperView.Annotated> members = new ArrayList<>();
        bean.getClassInfo().fields().forEach(field -> members.add(annotated(config, field)));
        bean.getClassInfo().memberMethods().forEach(method -> members.add(annotated(config, method)));
        Set<String> written = new HashSet<>();
        serializer.properties().forEachRemaining(property -> written.add(property.getName()));
        var ignorals = config.getDefaultPropertyIgnorals(type, bean.getClassInfo());
        return new MapperView(
                serializer instanceof BeanSerializerBase || serializer instanceof UnknownSerializer,
                bean.findProperties().stream().map(Jackson2Views::property).toList(),
                members,
                written,
                ignorals == null ? Set.of() : ignorals.getIgnored());
    }

    private static MapperView.Property property(BeanPropertyDefinition property) {
        AnnotatedMember source = property.getAccessor();
        return new MapperView.Property(
                property.getName(), property.getInternalName(), source == null ? null : source.getMember());
    }

    private static MapperView.Annotated annotated(SerializationConfig config, AnnotatedMember member) {
        var annotations = config.getAnnotationIntrospector();
        boolean isCustom = annotations.hasIgnoreMarker(member)
                || Stream.of(
                                annotations.findSerializer(member),
                                annotations.findContentSerializer(member),
                                annotations.findSerializationConverter(member),
                                annotations.findDeserializer(member),
                                annotations.findContentDeserializer(member),
                                annotations.findDeserializationConverter(member))
                        .anyMatch(Objects::nonNull);
        return new MapperView.Annotated(member.getName(), member::getAnnotation, isCustom);
    }
}
