package io.coordkit.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The secrets that coordinators and participants share, over any transport. Clients send the first one as a bearer
 * token (RFC 6750, section 2.1). Servers accept all of them. Immutable.
 */
public final class SharedSecrets {
    /** No secret: every client may call. */
    public static final SharedSecrets NONE = new SharedSecrets(List.of());

    private static final int MIN_LENGTH = 16;
    private static final int MAX_LENGTH = 256;
    private static final String SCHEME = "Bearer ";

    private final List<String> secrets;

    private SharedSecrets(List<String> secrets) {
        this.secrets = secrets;
    }

    /**
     * Returns one secret.
     *
     * @throws IllegalArgumentException if the secret is malformed; the message does not contain it
     */
    public static SharedSecrets of(String secret) {
        return new SharedSecrets(List.of(checked(secret)));
    }

    /**
     * Returns a copy with one more secret.
     *
     * @throws IllegalStateException if there is no secret yet
     */
    public SharedSecrets or(String another) {
        if (isEmpty()) {
            throw new IllegalStateException("Open access cannot be restricted by one more secret");
        }
        return new SharedSecrets(
                Stream.concat(secrets.stream(), Stream.of(checked(another))).toList());
    }

    private static String checked(String secret) {
        if (secret.length() < MIN_LENGTH || secret.length() > MAX_LENGTH) {
            throw new IllegalArgumentException(
                    "secret must be " + MIN_LENGTH + " to " + MAX_LENGTH + " characters, was " + secret.length());
        }
        if (!secret.chars().allMatch(each -> each > ' ' && each < 127)) {
            throw new IllegalArgumentException("secret must be printable ASCII without spaces");
        }
        return secret;
    }

    /** Whether there is no secret. */
    public boolean isEmpty() {
        return secrets.isEmpty();
    }

    /** Returns the secret that clients send. There must be one. */
    public String sent() {
        return secrets.get(0);
    }

    /** Returns the value that clients send in the header {@code authorization}. There must be a secret. */
    public String authorization() {
        return SCHEME + sent();
    }

    /**
     * Whether a call with this value of the header {@code authorization} is accepted. The time that this check takes
     * does not reveal how much of a wrong secret is right.
     *
     * @param authorization null if the call has no such header
     */
    public boolean admits(@Nullable String authorization) {
        byte[] sent = Objects.requireNonNullElse(authorization, "").getBytes(UTF_8);
        boolean admitted = isEmpty();
        for (String secret : secrets) {
            admitted |= MessageDigest.isEqual(sent, (SCHEME + secret).getBytes(UTF_8));
        }
        return admitted;
    }

    /** Returns a text from another process with {@code ***} in place of these secrets. */
    public String hideIn(String text) {
        return secrets.stream().reduce(text, (rest, secret) -> rest.replace(secret, "***"));
    }

    /** Returns how many secrets there are, but not the secrets themselves. */
    @Override
    public String toString() {
        return isEmpty() ? "open" : secrets.size() + " secrets";
    }
}
