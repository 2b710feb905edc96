package io.coordkit.console.internal.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Rejects requests of other pages, and input beyond the limits. Each method throws a {@link RefusedRequestException}.
 */
final class RequestChecks {
    static final int MAX_BODY_BYTES = 256 * 1024;
    static final int MAX_QUERY_LENGTH = 16 * 1024;

    private RequestChecks() {}

    /**
     * A browser states in {@code Sec-Fetch-Site} whether the console's own page is the sender. That also works behind a
     * proxy that changes the host. Browsers send this header only over HTTPS and to loopback addresses. Otherwise, the
     * origin must be the host.
     */
    static void requireOwnPage(ConsoleRequest request) {
        String site = request.header("Sec-Fetch-Site");
        String origin = request.header("Origin");
        boolean isOwn;
        if (origin.isEmpty()) {
            isOwn = request.method().equals("GET") && site.matches("|none|same-origin");
        } else if (site.isEmpty()) {
            isOwn = plain(origin.replaceFirst("^https?://", "")).equals(plain(request.host()));
        } else {
            isOwn = site.equals("same-origin");
        }
        if (!isOwn) {
            throw new RefusedRequestException(
                    403,
                    "The header Origin does not name the console's own page. Behind a proxy, use HTTPS, or forward"
                            + " the proxy's host as in docs/production/console.md");
        }
    }

    private static String plain(String host) {
        return host.toLowerCase(Locale.ROOT).replaceFirst(":(80|443)$", "");
    }

    static Map<String, String> parameters(ConsoleRequest request) {
        if (request.query().length() > MAX_QUERY_LENGTH) {
            throw new RefusedRequestException(414, "The query must have at most " + MAX_QUERY_LENGTH + " characters");
        }
        Map<String, String> parameters = new HashMap<>();
        try {
            for (String pair : request.query().split("&", -1)) {
                String[] parts = pair.split("=", 2);
                if (parts.length == 2) {
                    parameters.put(URLDecoder.decode(parts[0], UTF_8), URLDecoder.decode(parts[1], UTF_8));
                }
            }
        } catch (IllegalArgumentException e) {
            throw new RefusedRequestException(400, "The query has a malformed percent escape");
        }
        return parameters;
    }

    /** A form of another page cannot send JSON as its type. */
    static Map<?, ?> jsonBody(ConsoleRequest request) {
        if (!request.header("Content-Type").toLowerCase(Locale.ROOT).matches("application/json\\s*(;.*)?")) {
            throw new RefusedRequestException(415, "The header Content-Type must be application/json");
        }
        if (!request.header("Content-Encoding").isEmpty()) {
            throw new RefusedRequestException(415, "The body must not be compressed");
        }
        try {
            byte[] body = request.body().readNBytes(MAX_BODY_BYTES + 1);
            if (body.length > MAX_BODY_BYTES) {
                throw new RefusedRequestException(413, "The body must have at most " + MAX_BODY_BYTES + " bytes");
            }
            return Json.read(body);
        } catch (IOException e) {
            throw new RefusedRequestException(400, "The body ended early");
        }
    }
}
