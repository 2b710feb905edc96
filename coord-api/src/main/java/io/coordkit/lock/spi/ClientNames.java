package io.coordkit.lock.spi;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Locale;

/** Creates names for lock clients. The name shows an operator which process holds a lock. */
public final class ClientNames {
    private static final int RANDOM_BYTES = 16;
    private static final int MAX_HOST_LENGTH = 32;
    private static final String PROCESS = host() + "." + ProcessHandle.current().pid() + ".";

    private ClientNames() {}

    /**
     * Returns a unique name of the form {@code HOST.PID.RANDOM}. It consists of lower-case letters, digits, hyphens and
     * the two dots. HOST has at most 32 characters, and RANDOM has 32 hexadecimal digits.
     */
    public static String next() {
        byte[] random = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(random);
        return PROCESS + HexFormat.of().formatHex(random);
    }

    private static String host() {
        String name;
        try {
            name = InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            name = "unknown";
        }
        String plain = name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9-]+", "-");
        return plain.substring(0, Math.min(plain.length(), MAX_HOST_LENGTH));
    }
}
