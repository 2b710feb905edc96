package io.coordkit.ctl.job;

import java.nio.charset.Charset;
import java.util.Base64;
import java.util.Map;

/**
 * Some shells drop variables with names such as {@code spring.profiles.active}. The script that starts coordctl passes
 * them in one other variable, in Base64. It has a line for each of them, and a zero byte for a line end in a value.
 */
public final class LostVariables {
    private static final String CARRIER = "COORDCTL_LOST_VARIABLES";

    private LostVariables() {}

    /** Changes the variables to those with which the script was called, and returns them. */
    public static Map<String, String> restore(Map<String, String> variables) {
        String encoded = variables.remove(CARRIER);
        if (encoded != null) {
            Charset ofLocale = Charset.forName(System.getProperty("native.encoding"));
            for (String line : new String(Base64.getMimeDecoder().decode(encoded), ofLocale).split("\n", -1)) {
                String[] pair = line.replace('\0', '\n').split("=", 2);
                if (pair.length == 2) {
                    variables.putIfAbsent(pair[0], pair[1]);
                }
            }
        }
        return variables;
    }
}
