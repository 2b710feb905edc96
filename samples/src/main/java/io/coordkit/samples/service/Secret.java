package io.coordkit.samples.service;

import io.coordkit.txn.grpc.Access;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.stream.Stream;

/**
 * The secret that the two services share. It is never an option, because all users of a machine can read command lines.
 */
public final class Secret {
    /** The environment variable with the secret. */
    public static final String VARIABLE = "COORDKIT_SECRET";

    private static final int BYTES = 16;

    private Secret() {}

    /**
     * Reads the secret from the environment. Without a secret, access is open, and a warning is printed.
     *
     * @param bind the address that the service listens on
     * @throws StartupException if the secret is malformed, or is missing although other machines can connect
     */
    public static Access fromEnvironment(String bind) {
        String secret = System.getenv(VARIABLE);
        if (secret == null) {
            InetAddress address = new InetSocketAddress(bind, 0).getAddress();
            if (address == null || !address.isLoopbackAddress()) {
                throw new StartupException("--bind=" + bind + " lets other machines confirm and cancel transactions."
                        + " Set " + VARIABLE + " to the same secret for both services, or use --bind=127.0.0.1");
            }
            System.out.println(VARIABLE + " is not set, so everyone who can reach this port can confirm and cancel"
                    + " transactions and ask for their outcome");
            return Access.open();
        }
        return ServiceOptions.valid(VARIABLE, () -> Access.secret(secret));
    }

    /** Reads the file of an option with secrets, without the byte-order mark that some editors write. */
    static Stream<String> lines(String option, Path file) {
        try {
            return Files.readString(file).replaceFirst("^\uFEFF", "").lines();
        } catch (CharacterCodingException e) {
            throw new StartupException(option + " '" + file + "' has another encoding than UTF-8; save it as UTF-8", e);
        } catch (IOException e) {
            throw new StartupException(option + " '" + file + "' cannot be read: " + e, e);
        }
    }

    /** Creates a random secret. */
    public static String random() {
        byte[] bytes = new byte[BYTES];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
