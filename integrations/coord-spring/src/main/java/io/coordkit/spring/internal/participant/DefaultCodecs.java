package io.coordkit.spring.internal.participant;

import com.google.protobuf.MessageLite;
import io.coordkit.ConfigurationException;
import io.coordkit.codec.Jackson2Codecs;
import io.coordkit.codec.JacksonCodecs;
import io.coordkit.codec.ProtobufCodecs;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import java.lang.reflect.Type;
import org.springframework.boot.SpringBootVersion;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/**
 * Chooses codecs by the types of a request and a result. JSON does not use the application's mapper, because its
 * settings may differ between the caller and the participant.
 */
final class DefaultCodecs {
    private static final ClassLoader LOADER = DefaultCodecs.class.getClassLoader();
    private static final String MESSAGE = "com.google.protobuf.MessageLite";

    private DefaultCodecs() {}

    /** Whether a method with this return type returns nothing. */
    static boolean isNone(ResolvableType result) {
        return ClassUtils.isVoidType(result.toClass());
    }

    @SuppressWarnings("unchecked") // the callers pass the types of Q and R
    static <Q, R> ParticipantType<Q, R> type(String name, ResolvableType request, ResolvableType result) {
        return (ParticipantType<Q, R>)
                (isNone(result)
                        ? ParticipantType.of(name, codec(name, request))
                        : ParticipantType.of(name, codec(name, request), codec(name, result)));
    }

    private static Codec<?> codec(String name, ResolvableType type) {
        Class<?> raw = type.toClass();
        if (raw == String.class) {
            return Codec.text();
        }
        if (raw == byte[].class) {
            return Codec.bytes();
        }
        try {
            return isPresent(MESSAGE)
                            && ClassUtils.resolveClassName(MESSAGE, LOADER).isAssignableFrom(raw)
                    ? Protobuf.codec(raw)
                    : json(type.getType());
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(
                    "Participant '" + name + "' has no codec for " + type + ": " + e.getMessage()
                            + ". You can also choose the codecs yourself, by a ParticipantType",
                    e);
        }
    }

    /** Prefers the Jackson of this line of Spring Boot, for which the application has its modules. */
    private static Codec<?> json(Type type) {
        boolean has2 = isPresent("com.fasterxml.jackson.databind.ObjectMapper");
        boolean has3 = isPresent("tools.jackson.databind.ObjectMapper");
        if (has2 && (!has3 || SpringBootVersion.getVersion().startsWith("3."))) {
            return Jackson2Codecs.of(type);
        }
        if (has3) {
            return JacksonCodecs.of(type);
        }
        throw new IllegalArgumentException("JSON needs Jackson. Add spring-boot-starter-json");
    }

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, LOADER);
    }

    /** Is only loaded if protobuf is on the class path. */
    private static final class Protobuf {
        static Codec<?> codec(Class<?> type) {
            return ProtobufCodecs.of(type.asSubclass(MessageLite.class));
        }
    }
}
