package io.coordkit.console.internal.web;

import java.io.InputStream;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A request whose sender the server has authenticated. Only the files of the page may be requested without that.
 *
 * @param path the part after the console's own path and its slash; empty for the page
 * @param query as it was sent, without the question mark
 * @param headers returns the first value of a header
 * @param host the host and port under which the browser knows the server
 * @param operator the name of the sender; null if the server does not know it, so that the page asks for it
 * @param maySeeData whether the sender may see requests, inputs, results and messages
 * @param csrf what the application's own CSRF protection expects with a POST: a "token", and the name of its
 *     "header" or "parameter". Empty if there is no such protection
 */
public record ConsoleRequest(
        String method,
        String path,
        String query,
        Function<String, @Nullable String> headers,
        InputStream body,
        String host,
        @Nullable String operator,
        boolean maySeeData,
        Map<String, String> csrf) {

    /** Returns the value of a header; empty if there is none. */
    String header(String name) {
        String value = headers.apply(name);
        return value == null ? "" : value;
    }
}
