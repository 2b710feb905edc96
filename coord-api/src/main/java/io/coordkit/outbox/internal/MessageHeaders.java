package io.coordkit.outbox.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.internal.logging.LogText;
import io.coordkit.txn.Codec;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Collections;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks and encodes the headers of a message. Tables and HTTP hold them like the fields of an HTML form, such as
 * {@code tenant=north&type=Order+placed}. So names keep their case, and no value can end a line. With these limits, a
 * request fits the 8 KiB that many servers allow for headers.
 */
public final class MessageHeaders {
    private static final int MAX_COUNT = 32;
    private static final int MAX_BYTES = 2048;

    private MessageHeaders() {}

    /** Whether the name belongs to Coordkit, in any case of its letters. */
    public static boolean isReserved(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return lower.startsWith("coordkit-") || lower.equals("traceparent");
    }

    /**
     * Returns an unmodifiable copy, in the order of the names.
     *
     * @throws IllegalArgumentException if a limit is exceeded. Its text shows no value
     */
    public static Map<String, String> checked(Map<String, String> headers) {
        if (Objects.requireNonNull(headers, "headers must not be null").isEmpty()) {
            return Map.of();
        }
        Map<String, String> copy = new TreeMap<>();
        long bytes = 0;
        for (Map.Entry<String, String> header : headers.entrySet()) {
            bytes += size(header.getKey(), header.getValue());
            copy.put(header.getKey(), header.getValue());
        }
        if (copy.size() > MAX_COUNT || bytes > MAX_BYTES) {
            throw new IllegalArgumentException(
                    "A message can have " + MAX_COUNT + " headers, whose names and values have "
                            + MAX_BYTES + " bytes in UTF-8 together, but had " + copy.size() + " with " + bytes
                            + " bytes. Put large values into the message itself");
        }
        return Collections.unmodifiableMap(copy);
    }

    private static int size(String name, @Nullable String value) {
        if (isReserved(MessageLimits.name("The name of a header", name))) {
            throw new IllegalArgumentException("The header '" + LogText.excerpt(name)
                    + "' is reserved, as are traceparent and all names that begin with coordkit-. Choose another name");
        }
        if (value == null) {
            throw new IllegalArgumentException(
                    "The header '" + LogText.excerpt(name) + "' is null. Leave it out, or pass an empty text");
        }
        return name.length() + Codec.text().write(value).length;
    }

    /** Returns {@link #checked} headers in ASCII. The text is empty if there are none. */
    public static String encode(Map<String, String> headers) {
        StringJoiner text = new StringJoiner("&");
        headers.forEach(
                (name, value) -> text.add(URLEncoder.encode(name, UTF_8) + "=" + URLEncoder.encode(value, UTF_8)));
        return text.toString();
    }

    /**
     * Reverses {@link #encode}. The result is not checked yet.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    public static Map<String, String> decode(String text) {
        if (text.isEmpty()) {
            return Map.of();
        }
        Map<String, String> headers = new HashMap<>();
        for (String field : text.split("&", -1)) {
            String[] pair = field.split("=", 2);
            if (pair.length < 2 || headers.put(unescape(pair[0]), unescape(pair[1])) != null) {
                throw malformed();
            }
        }
        return headers;
    }

    /** Decodes in two steps, because {@link URLDecoder} would replace malformed UTF-8 without an error. */
    private static String unescape(String escaped) {
        if (escaped.chars().anyMatch(c -> c > '~')) {
            throw malformed();
        }
        try {
            return Codec.text().read(URLDecoder.decode(escaped, ISO_8859_1).getBytes(ISO_8859_1));
        } catch (IOException | IllegalArgumentException e) { // its text may quote a value
            throw malformed();
        }
    }

    private static IllegalArgumentException malformed() {
        return new IllegalArgumentException("The headers of a message must be name=value pairs with different names,"
                + " percent-encoded in UTF-8 and joined by &");
    }
}
