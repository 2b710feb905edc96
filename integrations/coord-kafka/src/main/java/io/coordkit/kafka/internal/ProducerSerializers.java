package io.coordkit.kafka.internal;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;

/**
 * Finds the serializers that an application's producer really uses. Its settings may name others, because the arguments
 * of its constructor win. Kafka has no method for this, so this class reads fields.
 */
final class ProducerSerializers {
    private static final int MAX_WRAPPERS = 4;

    private static final String OF_SPRING = "org.springframework.kafka.support.serializer.";

    /** Takes any object, but leaves texts and bytes as they are. */
    private static final String HARMLESS = OF_SPRING + "StringOrBytesSerializer";

    private ProducerSerializers() {}

    /** Returns the class for a setting such as {@code value.serializer}; empty if a wrapper or a delegation hides it. */
    static Optional<Class<?>> inUse(Producer<?, ?> producer, String key) {
        return Stream.<Object>iterate(
                        producer,
                        Objects::nonNull,
                        outer -> onlyField(outer, Producer.class).orElse(null))
                .limit(MAX_WRAPPERS + 1)
                .filter(KafkaProducer.class::isInstance)
                .findFirst()
                .flatMap(inner -> onlyField(inner, ProducerConfig.class))
                .<Class<?>>map(config -> config.getClass(key))
                .filter(type -> !type.getName().startsWith(OF_SPRING + "Delegating"));
    }

    private static <T> Optional<T> onlyField(Object owner, Class<T> type) {
        Object target = Proxy.isProxyClass(owner.getClass()) ? Proxy.getInvocationHandler(owner) : owner;
        List<Field> fields = Stream.<Class<?>>iterate(target.getClass(), Objects::nonNull, Class::getSuperclass)
                .flatMap(each -> Stream.of(each.getDeclaredFields()))
                .filter(field -> type.isAssignableFrom(field.getType()) && !Modifier.isStatic(field.getModifiers()))
                .toList();
        try {
            return fields.size() == 1 && fields.get(0).trySetAccessible()
                    ? Optional.ofNullable(type.cast(fields.get(0).get(target)))
                    : Optional.empty();
        } catch (IllegalAccessException e) {
            return Optional.empty();
        }
    }

    /** Whether the serializer takes any object. One for a single type either fits, or fails each record. */
    static boolean encodesAgain(Class<?> serializer) {
        return !serializer.getName().equals(HARMLESS)
                && Stream.of(serializer.getMethods()).anyMatch(ProducerSerializers::serializesAnyObject);
    }

    private static boolean serializesAnyObject(Method method) {
        return method.getName().equals("serialize")
                && !method.isBridge()
                && List.of(method.getParameterTypes()).equals(List.of(String.class, Object.class));
    }
}
