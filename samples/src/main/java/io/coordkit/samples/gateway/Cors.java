package io.coordkit.samples.gateway;

import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.javalin.http.HttpStatus;
import java.util.Set;

/**
 * Lets pages of other origins call the gateway. Browsers enforce this. Javalin's own plugin would reject the requests
 * of the gateway's page, because the origin of the page is not in the list. Thread-safe.
 *
 * @param origins for example {@code https://shop.example}
 */
record Cors(Set<String> origins) {
    private static final String MAX_AGE_SECONDS = "600";

    void answer(Context http) {
        String origin = http.header("Origin");
        if (origin == null || !origins.contains(origin)) {
            return;
        }
        http.header("Access-Control-Allow-Origin", origin);
        http.header("Access-Control-Expose-Headers", RequestId.HEADER + ", Retry-After");
        http.header("Vary", "Origin");
        if (http.method().equals(HandlerType.OPTIONS)) {
            http.header("Access-Control-Allow-Methods", "GET, POST");
            http.header("Access-Control-Allow-Headers", "Content-Type, " + RequestId.HEADER);
            http.header("Access-Control-Max-Age", MAX_AGE_SECONDS);
            http.status(HttpStatus.NO_CONTENT).skipRemainingHandlers();
        }
    }
}
