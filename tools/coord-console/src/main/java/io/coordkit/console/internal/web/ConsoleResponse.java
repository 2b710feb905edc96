package io.coordkit.console.internal.web;

import io.coordkit.internal.logging.SecretMasking;
import java.util.Map;

/** The answer to a {@link ConsoleRequest}. Immutable. */
public final class ConsoleResponse {
    /** Trusted Types make the browser reject every assignment of markup, such as {@code innerHTML}. */
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
            + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
            + " require-trusted-types-for 'script'";

    private final int status;
    private final String type;
    private final byte[] body;

    ConsoleResponse(int status, String type, byte[] body) {
        this.status = status;
        this.type = type;
        this.body = body;
    }

    static ConsoleResponse json(int status, Map<String, ?> value) {
        return new ConsoleResponse(status, "application/json", Json.write(value));
    }

    /** Returns a failure with a message for the operator. Passwords in the message are hidden. */
    public static ConsoleResponse error(int status, String message) {
        return json(status, Map.of("error", SecretMasking.hide(message)));
    }

    /** The HTTP status. */
    public int status() {
        return status;
    }

    /** The headers that the server must set. */
    public Map<String, String> headers() {
        return Map.of(
                "Content-Type", type,
                "Content-Security-Policy", POLICY,
                "Cache-Control", "no-store",
                "Cross-Origin-Opener-Policy", "same-origin",
                "Cross-Origin-Resource-Policy", "same-origin",
                "Referrer-Policy", "same-origin",
                "X-Content-Type-Options", "nosniff",
                "X-Frame-Options", "DENY");
    }

    /** Returns a copy of the body. */
    public byte[] body() {
        return body.clone();
    }
}
