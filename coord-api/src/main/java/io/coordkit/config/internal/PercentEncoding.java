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
     * @throws IllegalArgumentException if a percent sign begins no such character. The message quotes nothing
     */
    public static String decode(String encoded) {
        try {
            return URLDecoder.decode(encoded.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) { // not passed on, because it quotes a part of the text
            throw new IllegalArgumentException("The URI has a percent sign that encodes nothing. Write it as %25");
        }
    }
}
