package io.coordkit.outbox;

import io.coordkit.outbox.internal.MessageHeaders;
import io.coordkit.outbox.internal.MessageLimits;
import io.coordkit.txn.PayloadReader;
import io.coordkit.txn.internal.PayloadChecks;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One delivery of a message to its {@link Destination}. Immutable. */
public final class Message {
    /** The largest message: 1 MiB. */
    public static final int MAX_BYTES = 1 << 20;

    private static final Pattern TRACEPARENT = Pattern.compile("00-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}");

    private final String id;
    private final String destination;
    private final @Nullable String key;
    private final byte[] bytes;
    private final int attempt;
    private final String traceparent;
    private final Map<String, String> headers;

    private Message(
            String id,
            String destination,
            @Nullable String key,
            byte[] bytes,
            int attempt,
            String trace,
            Map<String, String> headers) {
        this.id = id;
        this.destination = destination;
        this.key = key;
        this.bytes = bytes;
        this.attempt = attempt;
        this.traceparent = trace;
        this.headers = headers;
    }

    /**
     * Creates a message, for example to test a destination or to write a transport. Its {@link #attempt} is 1, and it
     * has no trace and no headers.
     *
     * @param id 1 to 64 printable ASCII characters without spaces
     * @throws IllegalArgumentException if an argument is outside the limits of {@link Outbox#send}
     */
    public static Message of(String id, String destination, @Nullable String key, byte[] bytes) {
        if (key != null) {
            MessageLimits.key(key);
        }
        return new Message(
                MessageLimits.name("id", id),
                MessageLimits.name("destination", destination),
                key,
                MessageLimits.content(bytes).clone(),
                1,
                "",
                Map.of());
    }

    /** Returns a copy with this {@link #attempt}, which must be 1 or greater. */
    public Message withAttempt(int number) {
        if (number < 1) {
            throw new IllegalArgumentException("attempt must be 1 or greater, was " + number);
        }
        return new Message(id, destination, key, bytes, number, traceparent, headers);
    }

    /** Returns a copy with this {@link #traceparent}. A malformed value counts as no trace. */
    public Message withTraceparent(String value) {
        return new Message(
                id, destination, key, bytes, attempt, TRACEPARENT.matcher(value).matches() ? value : "", headers);
    }

    /**
     * Returns a copy that has these {@link #headers} in place of its own.
     *
     * @throws IllegalArgumentException if they are outside the limits of {@link Outbox#withHeaders}
     */
    public Message withHeaders(Map<String, String> all) {
        return new Message(id, destination, key, bytes, attempt, traceparent, MessageHeaders.checked(all));
    }

    /**
     * The ID of the message, which stays the same when a delivery is retried. No other message has this ID, even in
     * another database.
     */
    public String id() {
        return id;
    }

    /** The name that was passed to {@link Outbox#send}. */
    public String destination() {
        return destination;
    }

    /**
     * The key of the message, such as a customer's ID. Messages with the same destination and key keep their order.
     * Empty if the message was sent without a key.
     */
    public Optional<String> key() {
        return Optional.ofNullable(key);
    }

    /** The headers from {@link Outbox#withHeaders}, in the order of their names. Unmodifiable. */
    public Map<String, String> headers() {
        return headers;
    }

    /** Returns a copy of the content. */
    public byte[] bytes() {
        return bytes.clone();
    }

    /**
     * Returns the content as an object. Every {@link io.coordkit.txn.Codec} is a reader.
     *
     * @throws IOException if the content is malformed, or if a JSON codec would change it, such as 19.99 to 19
     */
    public <T> T read(PayloadReader<T> reader) throws IOException {
        return PayloadChecks.readNew(reader, bytes());
    }

    /**
     * The number of this delivery attempt, counted from 1. Only recorded failures raise the number, and a crash of the
     * sender is not recorded. So a message can be a duplicate even if this number is 1.
     */
    public int attempt() {
        return attempt;
    }

    /** The W3C header {@code traceparent} of the thread that sent the message. Empty if there was no trace. */
    public String traceparent() {
        return traceparent;
    }

    /** Describes the message without its key, headers and content, because these may be personal data. */
    @Override
    public String toString() {
        return "Message " + id + " to '" + destination + "' (" + bytes.length + " bytes, attempt " + attempt + ")";
    }
}
