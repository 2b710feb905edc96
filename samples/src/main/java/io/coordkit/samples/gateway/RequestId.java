package io.coordkit.samples.gateway;

import io.javalin.http.Context;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The ID by which one HTTP request can be found in the logs of all services. */
final class RequestId {
    /** The name of the HTTP header and of the gRPC metadata. */
    static final String HEADER = "x-request-id";

    private static final Pattern VALID = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    private RequestId() {}

    /** Takes over the ID that the caller has sent, or creates one if there is none or it is malformed. */
    static void choose(Context http) {
        String sent = http.header(HEADER);
        String id = sent != null && VALID.matcher(sent).matches()
                ? sent
                : UUID.randomUUID().toString();
        http.attribute(HEADER, id);
        http.header(HEADER, id);
    }

    static String of(Context http) {
        @Nullable String id = http.attribute(HEADER);
        return id == null ? "" : id;
    }
}
