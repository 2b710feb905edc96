package io.coordkit.txn.coordinator.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.txn.AlreadyCommittedException;
import io.coordkit.txn.core.internal.LogRules;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts the value of a transaction's body into the text that is stored with the commit, and back. The text is
 * {@code run:type:data}. {@code run} is 16 random hexadecimal digits, by which a run recognizes its own commit after a
 * lost answer. The types are:
 *
 * <ul>
 *   <li>{@code null}, without data;
 *   <li>{@code text} and {@code char}: up to 1 KiB of UTF-8, in Base64;
 *   <li>{@code boolean}, {@code byte}, {@code short}, {@code int}, {@code long}, {@code float}, {@code double},
 *       {@code bigint}, {@code decimal} and {@code uuid}: up to 1,024 characters, as the JDK prints them;
 *   <li>{@code digest}: a SHA-256 hash in hexadecimal digits, for longer values, enums, records and lists;
 *   <li>{@code other}, without data. A type that this version does not know counts as this one.
 * </ul>
 *
 * The hash covers a sequence of texts, each as its length (4 bytes) and its UTF-16 characters, both big-endian. A plain
 * value gives its type and its printed form, and null gives {@code null}. An enum gives {@code enum}, its class and its
 * name. A record gives {@code record}, its class, and each component's name and value. A list gives {@code list}, its
 * size and its elements.
 *
 * <p>No stored text names a class to load, and no method of the application's records is called.
 */
final class ValueText {
    private static final int MAX_BYTES = 1_024;
    /** Ends the digest of a list that contains itself. */
    private static final int MAX_DEPTH = 32;

    private static final String NULL = "null:";
    private static final String OTHER = "other:";

    /** A class of the JDK whose values are stored. Subclasses do not count, because they may print anything. */
    private record Plain(String name, Class<?> type, Function<String, Object> parser) {
        boolean isText() {
            return type == String.class || type == Character.class;
        }
    }

    private static final List<Plain> PLAIN = List.of(
            new Plain("text", String.class, text -> text),
            new Plain("char", Character.class, text -> text.charAt(0)),
            new Plain("boolean", Boolean.class, Boolean::valueOf),
            new Plain("byte", Byte.class, Byte::valueOf),
            new Plain("short", Short.class, Short::valueOf),
            new Plain("int", Integer.class, Integer::valueOf),
            new Plain("long", Long.class, Long::valueOf),
            new Plain("float", Float.class, Float::valueOf),
            new Plain("double", Double.class, Double::valueOf),
            new Plain("bigint", BigInteger.class, BigInteger::new),
            new Plain("decimal", BigDecimal.class, BigDecimal::new),
            new Plain("uuid", UUID.class, UUID::fromString));

    private ValueText() {}

    /**
     * Returns the text for a new run whose body has returned this value.
     *
     * @param mayChange whether code gets the value before the commit. Only the JDK's immutable lists have a digest then
     */
    static String of(@Nullable Object value, boolean mayChange) {
        return HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong()) + ":" + withoutRun(value, mayChange);
    }

    private static String withoutRun(@Nullable Object value, boolean mayChange) {
        return value == null
                ? NULL
                : plain(value).flatMap(plain -> print(plain, value)).orElseGet(() -> digest(value, mayChange));
    }

    private static Optional<Plain> plain(Object value) {
        return PLAIN.stream().filter(each -> each.type() == value.getClass()).findFirst();
    }

    /** Empty if the value is too long, or has half of a surrogate pair, which UTF-8 cannot store. */
    private static Optional<String> print(Plain plain, Object value) {
        String printed = String.valueOf(value);
        byte[] bytes = printed.getBytes(UTF_8);
        return bytes.length > MAX_BYTES || !new String(bytes, UTF_8).equals(printed)
                ? Optional.empty()
                : Optional.of(plain.name() + ":"
                        + (plain.isText() ? Base64.getEncoder().encodeToString(bytes) : printed));
    }

    /**
     * Returns the value of the run that has stored this text, for its retry.
     *
     * @throws AlreadyCommittedException if neither the text nor the retry has that value
     */
    @SuppressWarnings({"unchecked", "NullAway"}) // see Outcome.Committed
    static <T> T read(String gid, String text, RunValue<T> retry) {
        String stored = afterColon(text);
        T own = retry.ofBody();
        if (stored.equals(NULL)
                || (text.equals(LogRules.UNSTORED_VALUE)
                        && afterColon(retry.text()).equals(NULL))) {
            return null;
        }
        if (own != null && !stored.equals(OTHER) && stored.equals(afterColon(retry.text()))) {
            return own;
        }
        return (T) parse(stored)
                .filter(value -> own == null || own.getClass() == value.getClass()) // or the caller's cast would fail
                .orElseThrow(() -> new AlreadyCommittedException(gid, retry.failure()));
    }

    private static String afterColon(String text) {
        return text.substring(text.indexOf(':') + 1);
    }

    private static Optional<Object> parse(String stored) {
        String data = afterColon(stored);
        try {
            return PLAIN.stream()
                    .filter(plain -> stored.startsWith(plain.name() + ":"))
                    .findFirst()
                    .map(plain -> plain.parser()
                            .apply(
                                    plain.isText()
                                            ? new String(Base64.getDecoder().decode(data), UTF_8)
                                            : data));
        } catch (IllegalArgumentException | IndexOutOfBoundsException damaged) {
            return Optional.empty();
        }
    }

    private static String digest(Object value, boolean mayChange) {
        try {
            MessageDigest hash = MessageDigest.getInstance("SHA-256");
            return add(hash, value, mayChange, 0) ? "digest:" + HexFormat.of().formatHex(hash.digest()) : OTHER;
        } catch (NoSuchAlgorithmException | ReflectiveOperationException | RuntimeException e) {
            return OTHER; // a record of a closed module, or a list that cannot be read now, must not fail the commit
        }
    }

    /** Returns false if a part of the value cannot be compared. */
    private static boolean add(MessageDigest hash, @Nullable Object value, boolean mayChange, int depth)
            throws ReflectiveOperationException {
        if (value == null) {
            addTexts(hash, "null");
        } else if (depth > MAX_DEPTH) {
            return false;
        } else if (value instanceof Enum<?> constant) {
            addTexts(hash, "enum", constant.getDeclaringClass().getName(), constant.name());
        } else if (value instanceof Record) {
            addTexts(hash, "record", value.getClass().getName());
            for (RecordComponent component : value.getClass().getRecordComponents()) {
                Field field = value.getClass().getDeclaredField(component.getName());
                field.setAccessible(true);
                addTexts(hash, component.getName());
                if (!add(hash, field.get(value), mayChange, depth + 1)) {
                    return false;
                }
            }
        } else if (value instanceof List<?> list) {
            if (mayChange
                    && list.getClass().getNestHost() != List.of().getClass().getNestHost()) {
                return false;
            }
            addTexts(hash, "list", Integer.toString(list.size()));
            for (Object element : list) {
                if (!add(hash, element, mayChange, depth + 1)) {
                    return false;
                }
            }
        } else {
            Optional<Plain> plain = plain(value);
            plain.ifPresent(type -> addTexts(hash, type.name(), String.valueOf(value)));
            return plain.isPresent();
        }
        return true;
    }

    private static void addTexts(MessageDigest hash, String... texts) {
        for (String text : texts) {
            ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + Character.BYTES * text.length());
            bytes.putInt(text.length()).asCharBuffer().put(text);
            hash.update(bytes.array());
        }
    }
}
