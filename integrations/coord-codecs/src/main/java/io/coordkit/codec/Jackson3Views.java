package io.coordkit.codec;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.jsonFormatVisitors.JsonFormatVisitorWrapper;
import tools.jackson.databind.ser.bean.BeanSerializerBase;
import tools.jackson.databind.ser.impl.UnknownSerializer;

/** Asks a mapper of Jackson 3 how it writes a class. */
final class Jackson3Views {
    private Jackson3Views() {}

    static MapperView of(ObjectMapper mapper, Class<?> type) {
        SerializationConfig config = mapper.serializationConfig();
        // Jackson 3 gives out its context only to serializers and visitors.
        var visitor = new JsonFormatVisitorWrapper.Base();
        mapper.acceptJsonFormatVisitor(Object.class, visitor);
        BeanDescription bean = visitor.getContext().introspectBeanDescription(mapper.constructType(type));
        var serializer = visitor.getContext().findValueSerializer(type);
        List<MapperView.Annotated> members = new ArrayList<>();
        bean.getClassInfo().fields().forEach(field -> members.add(annotated(config, field)));
        bean.getClassInfo().memberMethods().forEach(method -> members.add(annotated(config, method)));
        Set<String> written = new HashSet<>();
        serializer.properties().forEachRemaining(property -> written.add(property.getName()));
        var ignorals = config.getDefaultPropertyIgnorals(type, bean.getClassInfo());
        return new MapperView(
                serializer instanceof BeanSerializerBase || serializer instanceof UnknownSerializer,
                bean.findProperties().stream().map(Jackson3Views::property).toList(),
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
        boolean isCustom = annotations.hasIgnoreMarker(config, member)
                || Stream.of(
                                annotations.findSerializer(config, member),
                                annotations.findContentSerializer(config, member),
                                annotations.findSerializationConverter(config, member),
                                annotations.findDeserializer(config, member),
                                annotations.findContentDeserializer(config, member),
                                annotations.findDeserializationConverter(config, member))
                        .anyMatch(Objects::nonNull);
        return new MapperView.Annotated(member.getName(), member::getAnnotation, isCustom);
    }
}
