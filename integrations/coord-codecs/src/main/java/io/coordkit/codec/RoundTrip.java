package io.coordkit.codec;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares a value with the copy that was read from its JSON. Not thread-safe.
 *
 * <p>It compares fields, because {@code equals} may be missing or see only an ID, and because the JSON does not show
 * what the mapper has left out. Only data counts. A collection or a number may arrive in another class, a time in
 * another zone, and an empty value as null.
 */
final class RoundTrip {
    private final JsonCodec<?> codec;

    /** The last copy with which each object was compared. Ends the walk in cycles. */
    private final IdentityHashMap<Object, Object> compared = new IdentityHashMap<>();

    /** The innermost field that differs. */
    private @Nullable DataField changed;

    /** The field that was entered last. */
    private @Nullable DataField current;

    private RoundTrip(JsonCodec<?> codec) {
        this.codec = codec;
    }

    /** Says what differs, without any data. */
    static Optional<String> difference(JsonCodec<?> codec, Object sent, Object read) {
        RoundTrip trip = new RoundTrip(codec);
        return trip.same(sent, read) ? Optional.empty() : Optional.of(Objects.toString(trip.changed, "its content"));
    }

    @SuppressWarnings("ReferenceEquality") // equals is not trusted
    private boolean same(@Nullable Object wrappedSent, @Nullable Object wrappedRead) {
        Object sent = ContainerContents.unwrap(wrappedSent);
        Object read = ContainerContents.unwrap(wrappedRead);
        if (sent == null || read == null) {
            return isNothing(sent) && isNothing(read);
        }
        ClassLayout layout = codec.layout(sent.getClass());
        boolean isContainer = sent instanceof Collection || sent instanceof Map;
        if (layout.hasOwnFormat() && !isContainer) {
            return Objects.deepEquals(sent, read) || sameWhenWritten(sent, read);
        }
        if (sent == read || compared.put(sent, read) == read) {
            return true;
        }
        if (isContainer) {
            return sameContent(sent, read) && (sent.getClass() != read.getClass() || sameFields(layout, sent, read));
        }
        if (read.getClass().isInstance(sent) || sent.getClass().isInstance(read)) {
            return sameFields(layout, sent, read);
        }
        // The declared type is Object, so that a map has arrived, or an interface with another implementation.
        changed = UnwrittenFields.withData(codec, sent).orElse(null);
        return changed == null
                && (ClassLayout.isOfJdk(read.getClass())
                        ? JsonTokens.rounded(codec.show(sent), codec.show(read)).isEmpty()
                        : sameWhenWritten(sent, read));
    }

    private boolean isNothing(@Nullable Object value) {
        return value == null
                || ContainerContents.isEmpty(value)
                || codec.show(value).equals("null");
    }

    @SuppressWarnings("ReferenceEquality") // only saves work
    private boolean sameFields(ClassLayout layout, Object sent, Object read) {
        boolean hasFilledCaches = false;
        for (DataField field : layout.fields()) {
            if (!hasFilledCaches && !field.isProperty() && field.stored(sent) != field.stored(read)) {
                fillCaches(sent);
                fillCaches(read);
                hasFilledCaches = true;
            }
            current = field;
            boolean isOfLostSubclass = !field.field().getDeclaringClass().isInstance(read);
            if (isOfLostSubclass ? !field.isUnset(sent) : !same(field.get(sent), field.get(read))) {
                changed = changed == null ? field : changed;
                return false;
            }
        }
        return true;
    }

    /** A field that the getters, {@code hashCode} or {@code toString} compute again is not lost. */
    private void fillCaches(Object value) {
        try {
            var _ = List.of(codec.show(value), value.hashCode(), value.toString());
        } catch (RuntimeException | StackOverflowError ignored) {
            // These methods may need the lost field, or follow a cycle. The fields are then compared as they are.
        }
    }

    private boolean sameContent(Object sent, Object read) {
        if (sent instanceof Map<?, ?> map && read instanceof Map<?, ?> other) {
            return sameEntries(map, other);
        }
        if (!(sent instanceof Collection<?> elements && read instanceof Collection<?> others)) {
            return sameWhenWritten(sent, read);
        }
        if (elements.size() != others.size()) {
            return false;
        }
        for (ContainerContents.Pair pair : sent instanceof List && read instanceof List
                ? ContainerContents.inOrder(elements, others)
                : ContainerContents.inAnyOrder(
                        elements, others, classes(elements).equals(classes(others)) ? this::dataText : this::text)) {
            if (!same(pair.sent(), pair.read())) {
                return false;
            }
        }
        return true;
    }

    private boolean sameEntries(Map<?, ?> sent, Map<?, ?> read) {
        Collection<?> keys = sent.size() == read.size() ? sent.keySet() : keysWithData(sent);
        Collection<?> others = sent.size() == read.size() ? read.keySet() : keysWithData(read);
        if (keys.size() != others.size()) {
            return false;
        }
        for (ContainerContents.Pair key : ContainerContents.inAnyOrder(keys, others, this::keyText)) {
            boolean isSameKey = key.read() instanceof String name
                    ? name.equals(key.sent()) || keyText(name).equals(keyText(key.sent()))
                    : same(key.sent(), key.read());
            if (!isSameKey || !same(sent.get(key.sent()), read.get(key.read()))) {
                return false;
            }
        }
        return true;
    }

    private static List<?> keysWithData(Map<?, ?> map) {
        return map.keySet().stream()
                .filter(key -> !ContainerContents.isEmpty(map.get(key)))
                .toList();
    }

    @SuppressWarnings("JavaUtilDate") // applications use it
    private boolean sameWhenWritten(Object sent, Object read) {
        if (sent instanceof Throwable failure && read instanceof Throwable other) { // stack traces are not exact
            return Objects.equals(failure.getMessage(), other.getMessage());
        }
        Instant time = instant(sent);
        if (time != null && time.equals(instant(read))) {
            if (!zone(sent).equals(zone(read))) {
                codec.warnOfLostZone(Objects.toString(current, "its content"));
            }
            return true;
        }
        // Jackson writes only the milliseconds of a java.sql.Timestamp, and two constants may have one name.
        if (sent.getClass() == read.getClass() && (sent instanceof Enum || hasNanos(sent))) {
            return false;
        }
        if (sent instanceof Date date && read.getClass() == Date.class && ((Date) read).getTime() == date.getTime()) {
            return true; // JDBC returns subclasses, which Jackson 2 writes in other ways
        }
        // Of the objects that cannot be written, a time has data, and a lock or a function has none.
        String text = text(sent);
        return text.equals(text(read)) && !(text.isEmpty() && sent instanceof Comparable);
    }

    private static boolean hasNanos(Object value) {
        return value.getClass().getName().equals("java.sql.Timestamp")
                && ((Date) value).toInstant().get(ChronoField.NANO_OF_SECOND) % 1_000_000 != 0;
    }

    private static @Nullable Instant instant(Object value) {
        return value instanceof OffsetDateTime || value instanceof ZonedDateTime
                ? Instant.from((TemporalAccessor) value)
                : null;
    }

    private static ZoneId zone(Object time) {
        return ZoneId.from((TemporalAccessor) time).normalized();
    }

    private static Set<Class<?>> classes(Collection<?> elements) {
        return elements.stream().filter(Objects::nonNull).map(Object::getClass).collect(Collectors.toSet());
    }

    /** Leaves out computed properties, which may differ in the copy. */
    private String dataText(Object value) {
        List<DataField> fields = codec.layout(value.getClass()).fields();
        return value.getClass().getName()
                + text(fields.stream()
                        .filter(DataField::isProperty)
                        .map(field -> field.get(value))
                        .map(data -> ContainerContents.isEmpty(data) ? "" : data)
                        .toList())
                + text(value);
    }

    private String keyText(@Nullable Object key) {
        return codec.show(Collections.singletonMap(key, 1));
    }

    private String text(Object value) {
        return JsonTokens.normalized(codec.show(value));
    }
}
