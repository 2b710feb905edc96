package io.coordkit.codec;

import java.io.StringWriter;
import java.lang.reflect.Type;
import java.time.ZonedDateTime;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.util.JsonGeneratorDelegate;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DatabindContext;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.bean.BeanDeserializer;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.jsontype.PolymorphicTypeValidator;
import tools.jackson.databind.module.SimpleModule;

/** A JSON codec with a private copy of a mapper of Jackson 3. */
final class Jackson3Codec<T> extends JsonCodec<T> {
    private final ObjectMapper mapper;
    private final ObjectReader reader;
    private final ObjectReader skippingReader;
    private final @Nullable ObjectReader convertingReader;
    private final ObjectWriter writer;
    private final ObjectWriter partWriter;

    Jackson3Codec(ObjectMapper original, Type type) {
        super(type);
        checkMapper(
                original.tokenStreamFactory().getFormatName(),
                original.deserializationConfig().getDefaultTyper(null) != null);
        ObjectMapper guarded = original.rebuild()
                .polymorphicTypeValidator(new NoClassIds())
                .addModule(new SimpleModule(TypeCheck.class.getName()).setDeserializerModifier(new TypeCheck()))
                .build();
        JavaType javaType = guarded.constructType(type);
        convertingReader = convertsByDefault(original)
                ? configured(guarded.reader())
                        .without(DeserializationFeature.EAGER_DESERIALIZER_FETCH)
                        .forType(javaType)
                : null;
        mapper = convertingReader == null ? guarded : withConversion(guarded, false);
        reader = configured(mapper.reader()).forType(javaType);
        // Few types need this reader, so it examines its type only at the first use.
        skippingReader = configured(mapper.rebuild()
                        .disable(MapperFeature.USE_GETTERS_AS_SETTERS)
                        .build()
                        .reader())
                .without(DeserializationFeature.EAGER_DESERIALIZER_FETCH)
                .forType(javaType);
        // Double.toString gives other digits for some numbers since Java 19. Jackson's own algorithm does not change.
        writer = mapper.writerFor(javaType).with(StreamWriteFeature.USE_FAST_DOUBLE_WRITER);
        partWriter = mapper.writer()
                .with(StreamWriteFeature.USE_FAST_DOUBLE_WRITER)
                .without(SerializationFeature.WRAP_ROOT_VALUE);
    }

    /** Whether the mapper reads a {@code ZonedDateTime} in UTC, although the application has not asked for that. */
    static boolean convertsByDefault(ObjectMapper mapper) {
        DeserializationConfig config = mapper.deserializationConfig();
        return config.isEnabled(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                && !config.hasExplicitTimeZone()
                && !KeptOffsets.isDecidedBy(config.getDefaultPropertyFormat(ZonedDateTime.class));
    }

    static ObjectMapper withConversion(ObjectMapper mapper, boolean converts) {
        return mapper.rebuild()
                .withConfigOverride(
                        ZonedDateTime.class, times -> times.setFormat(KeptOffsets.format(converts, times.getFormat())))
                .build();
    }

    private static ObjectReader configured(ObjectReader reader) {
        return reader.with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .without(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES);
    }

    @Override
    String print(Object value, boolean isRoot) {
        StringWriter json = new StringWriter();
        try (JsonGenerator generator = new SetMarker(writer.createGenerator(json))) {
            (isRoot ? writer : partWriter).writeValue(generator, value);
        }
        return json.toString();
    }

    @Override
    @Nullable
    T parse(String json, boolean isExact, boolean skipsGetters) {
        ObjectReader chosen = skipsGetters ? skippingReader : reader;
        return (isExact ? chosen.without(DeserializationFeature.ACCEPT_FLOAT_AS_INT) : chosen).readValue(json);
    }

    @Override
    @Nullable
    T parseInMapperZone(String json) {
        return convertingReader == null ? null : convertingReader.readValue(json);
    }

    @Override
    @Nullable
    Object tree(String json) {
        return new ObjectMapper()
                .readerFor(Object.class)
                .with(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS, DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .readValue(json);
    }

    @Override
    MapperView view(Class<?> type) {
        return Jackson3Views.of(mapper, type);
    }

    @Override
    Stream<String> path(Exception failure) {
        return failure instanceof JacksonException located
                ? located.getPath().stream().map(JacksonException.Reference::getPropertyName)
                : Stream.empty();
    }

    @Override
    String reason(Exception failure) {
        if (failure instanceof InvalidDefinitionException invalid && invalid.getType() != null) {
            return cannotCreate(invalid.getType().getRawClass());
        }
        String kind = failure.getClass().getSimpleName();
        return failure instanceof JacksonException located && located.getLocation() != null
                ? kind + " at character " + located.getLocation().getCharOffset()
                : kind;
    }

    private static final class SetMarker extends JsonGeneratorDelegate {
        SetMarker(JsonGenerator generator) {
            super(generator, false);
        }

        @Override
        public JsonGenerator writeStartArray(Object value) {
            super.writeStartArray(value);
            if (value instanceof Set) {
                writeRaw(SortedJson.SET);
            }
            return this;
        }

        @Override
        public JsonGenerator writeStartArray(Object value, int size) {
            return writeStartArray(value);
        }
    }

    /** Jackson asks this validator only about {@code Id.CLASS} and {@code Id.MINIMAL_CLASS}. */
    private static final class NoClassIds extends PolymorphicTypeValidator.Base {
        @Override
        public Validity validateBaseType(DatabindContext context, JavaType base) {
            throw needsClassName(base.getRawClass());
        }
    }

    /** Rejects properties of the type {@code Class}, and notes the {@link #beans} and their properties. */
    private final class TypeCheck extends ValueDeserializerModifier {
        @Override
        public ValueDeserializer<?> modifyDeserializer(
                DeserializationConfig config, BeanDescription.Supplier bean, ValueDeserializer<?> deserializer) {
            check(bean.getBeanClass());
            keptOffsets.note(bean.getBeanClass());
            if (deserializer instanceof BeanDeserializer properties) {
                ValueInstantiator creator = properties.getValueInstantiator();
                beans.put(
                        bean.getBeanClass(),
                        creator.canCreateUsingDefault()
                                || creator.canCreateFromObjectWith()
                                || creator.canCreateUsingDelegate());
            }
            return deserializer;
        }

        @Override
        public BeanDeserializerBuilder updateBuilder(
                DeserializationConfig config, BeanDescription.Supplier bean, BeanDeserializerBuilder builder) {
            builder.getProperties().forEachRemaining(property -> settable.add(property.getName()));
            if (builder.getBuildMethod() != null) {
                beans.put(builder.getBuildMethod().getRawReturnType(), true);
            }
            return builder;
        }

        @Override
        public KeyDeserializer modifyKeyDeserializer(
                DeserializationConfig config, JavaType type, KeyDeserializer deserializer) {
            check(type.getRawClass());
            return deserializer;
        }

        private static void check(Class<?> type) {
            if (Type.class.isAssignableFrom(type)) {
                throw needsClassName(type);
            }
        }
    }
}
