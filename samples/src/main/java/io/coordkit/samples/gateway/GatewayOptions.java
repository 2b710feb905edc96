package io.coordkit.samples.gateway;

import java.util.List;

/**
 * Where the gateway listens, and what it accepts.
 *
 * @param host the address to listen on
 * @param port the port to listen on; 0 chooses a free one
 * @param origins the origins of foreign pages that may call the gateway, for example {@code https://shop.example}
 * @param maxBody the longest request body in bytes
 */
public record GatewayOptions(String host, int port, List<String> origins, int maxBody) {
    /** The longest request body in bytes if no option gives another length. */
    public static final int DEFAULT_MAX_BODY = 65_536;

    /** The services accept no longer messages. */
    private static final int MAX_MAX_BODY = 4_194_304;

    /** Checks and copies the values. */
    public GatewayOptions {
        if (maxBody < 1 || maxBody > MAX_MAX_BODY) {
            throw new IllegalArgumentException("must be from 1 to " + MAX_MAX_BODY + " bytes, was " + maxBody);
        }
        origins = List.copyOf(origins);
    }

    /** Listens on the loopback address, so only this machine can connect. Foreign pages are rejected. */
    public static GatewayOptions local(int port) {
        return new GatewayOptions("127.0.0.1", port, List.of(), DEFAULT_MAX_BODY);
    }
}
