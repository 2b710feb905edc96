package io.coordkit.samples.calls;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;

/**
 * The tokens that give access to the services. Clients send the first one. Servers accept all of them, so that a token
 * can be replaced without an interruption. Immutable.
 */
public final class Tokens {
    private static final int MIN_LENGTH = 16;
    private static final int MAX_LENGTH = 256;

    private final List<String> tokens;

    /**
     * Without a token, access is open.
     *
     * @throws IllegalArgumentException if a token is malformed; the message does not contain it
     */
    public Tokens(List<String> tokens) {
        this.tokens = List.copyOf(tokens);
        for (String token : tokens) {
            if (!token.matches("[!-~]{" + MIN_LENGTH + "," + MAX_LENGTH + "}")) {
                throw new IllegalArgumentException("a token must have " + MIN_LENGTH + " to " + MAX_LENGTH
                        + " printable ASCII characters and no spaces, but one with " + token.length()
                        + " characters has not");
            }
        }
    }

    boolean isOpen() {
        return tokens.isEmpty();
    }

    String first() {
        return tokens.get(0);
    }

    /** The time that this check takes does not reveal how much of a wrong token is right. */
    boolean accepts(String candidate) {
        boolean accepted = false;
        for (String token : tokens) {
            accepted |= MessageDigest.isEqual(bytes(token), bytes(candidate));
        }
        return accepted;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns how many tokens there are, but not the tokens themselves. */
    @Override
    public String toString() {
        return "Tokens[" + tokens.size() + "]";
    }
}
