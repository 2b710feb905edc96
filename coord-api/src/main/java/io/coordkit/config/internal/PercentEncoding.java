package io.coordkit.config.internal;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;

/** Decodes percent-encoded characters in user names, passwords and paths of a URI (RFC 3986, section 2.1). */
public final class PercentEncoding {
    private PercentEncoding() {}

    /**
     * Replaces percent-encoded characters, for example {@code %40} by {@code @}. A plus sign stays a plus sign. In HTML
     * forms it would stand for a blank.
     *
     * @param encoded a part of a valid URI
     */
    public static String decode(String encoded) {
        return URLDecoder.decode(encoded.replace("+", "%2B"), StandardCharsets.UTF_8);
    }
}
