package io.coordkit.codec;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.BeanDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.exc.InvalidDefinitionException;
import com.fasterxml.jackson.databind.jsontype.PolymorphicTypeValidator;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.io.StringWriter;
import java.lang.reflect.Type;
import java.time.ZonedDateTime;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A JSON codec with a private copy of a mapper of Jackson 2. */
final class Jackson2Codec<T> extends JsonCodec<T> {
    private final ObjectMapper mapper;
    private final ObjectReader reader;
    private final ObjectReader skippingReader;
    private final @Nullable ObjectReader convertingReader;
    private final ObjectWriter writer;
    private final ObjectWriter partWriter;

    Jackson2Codec(ObjectMapper original, Type type) {
        super(type);
        checkMapper(
                original.getFactory().getFormatName(),
                original.getDeserializationConfig().getDefaultTyper(null) != null);
        mapper = original.copy()
                .setPolymorphicTypeValidator(new NoClassIds())
                .registerModule(new SimpleModule(TypeCheck.class.getName()).setDeserializerModifier(new TypeCheck()));
        JavaType javaType = mapper.constructType(type);
        convertingReader = convertsByDefault(original)
                ? configured(mapper.copy().reader())
                        .without(DeserializationFeature.EAGER_DESERIALIZER_FETCH)
                        .forType(javaType)
                : null;
        if (convertingReader != null) {
            chooseConversion(mapper, false);
        }
        reader = configured(mapper.reader()).forType(javaType);
        // Few types need this reader, so it examines its type only at the first use.
        skippingReader = configured(mapper.copy()
                        .setConfig(mapper.getDeserializationConfig().without(MapperFeature.USE_GETTERS_AS_SETTERS))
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
        DeserializationConfig config = mapper.getDeserializationConfig();
        return config.isEnabled(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                && !config.hasExplicitTimeZone()
                && !KeptOffsets.isDecidedBy(config.getDefaultPropertyFormat(ZonedDateTime.class));
    }

    static void chooseConversion(ObjectMapper mapper, boolean converts) {
        var times = mapper.configOverride(ZonedDateTime.class);
        times.setFormat(KeptOffsets.format(converts, times.getFormat()));
    }

    private static ObjectReader configured(ObjectReader reader) {
        return reader.with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .without(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES);
    }

    @Override
    String print(Object value, boolean isRoot) throws IOException {
        StringWriter json = new StringWriter();
        try (JsonGenerator generator = new SetMarker(writer.createGenerator(json))) {
            (isRoot ? writer : partWriter).writeValue(generator, value);
        }
        return json.toString();
    }

    @Override
    @Nullable
    T parse(String json, boolean isExact, boolean skipsGetters) throws IOException {
        ObjectReader chosen = skipsGetters ? skippingReader : reader;
        return (isExact ? chosen.without(DeserializationFeature.ACCEPT_FLOAT_AS_INT) : chosen).readValue(json);
    }

    @Override
    @Nullable
    T parseInMapperZone(String json) throws IOException {
        return convertingReader == null ? null : convertingReader.readValue(json);
    }

    @Override
    @Nullable
    Object tree(String json) throws IOException {
        return new ObjectMapper()
                .readerFor(Object.class)
                .with(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS, DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .readValue(json);
    }

    @Override
    MapperView view(Class<?> type) throws IOException {
        return Jackson2Views.of(mapper, type);
    }

    @Override
    Stream<String> path(Exception failure) {
        return failure instanceof JsonMappingException located
                ? located.getPath().stream().map(JsonMappingException.Reference::getFieldName)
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
        public void writeStartArray(Object value) throws IOException {
            super.writeStartArray(value);
            if (value instanceof Set) {
                writeRaw(SortedJson.SET);
            }
        }

        @Override
        public void writeStartArray(Object value, int size) throws IOException {
            writeStartArray(value);
        }
    }

    /** Jackson asks this validator only about {@code Id.CLASS} and {@code Id.MINIMAL_CLASS}. */
    private static final class NoClassIds extends PolymorphicTypeValidator.Base {
        @Override
        public Validity validateBaseType(MapperConfig<?> config, JavaType base) {
            throw needsClassName(base.getRawClass());
        }
    }

    /** Rejects properties of the type {@code Class}, and notes the {@link #beans} and their properties. */
    private final class TypeCheck extends BeanDeserializerModifier {
        @Override
        public JsonDeserializer<?> modifyDeserializer(
                DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> deserializer) {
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
                DeserializationConfig config, BeanDescription bean, BeanDeserializerBuilder builder) {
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
