package io.coordkit.txn.http;

import io.coordkit.ServiceAccess;
import io.coordkit.internal.SharedSecrets;

/**
 * The access control of a {@link TxnHandler}: it admits only clients with a shared secret, or every client that reaches
 * the server.
 *
 * <p>Clients send the secret in the header {@code Authorization}, as a bearer token. Without TLS, anyone who eavesdrops
 * on the network can read the secret. A call without the secret gets the status 401 and has no effect. The caller does
 * not treat this status as a refusal by the participant. It retries the call, so nothing is lost while the two sides
 * have different secrets.
 *
 * <p>To rotate a secret, first let the servers accept the new one too ({@link #orSecret}). Then give the new secret to
 * the clients. Then remove the old one from the servers. Immutable.
 */
public final class HttpAccess extends ServiceAccess {
    private final SharedSecrets secrets;

    private HttpAccess(SharedSecrets secrets) {
        super(secrets);
        this.secrets = secrets;
    }

    /**
     * Lets every client that reaches the server confirm and cancel branches, and abort transactions. Use this only in
     * protected networks, or with client certificates.
     */
    public static HttpAccess open() {
        return new HttpAccess(SharedSecrets.NONE);
    }

    /**
     * Lets only clients with this secret call.
     *
     * @param secret 16 to 256 printable ASCII characters without spaces
     * @throws IllegalArgumentException if the secret is malformed; the message does not contain it
     */
    public static HttpAccess secret(String secret) {
        return new HttpAccess(SharedSecrets.of(secret));
    }

    /**
     * Returns a copy with one more secret. Servers accept all secrets of the copy. Clients send only the first one.
     *
     * @throws IllegalStateException if this access requires no secret
     */
    public HttpAccess orSecret(String another) {
        return new HttpAccess(secrets.or(another));
    }

    SharedSecrets secrets() {
        return secrets;
    }

    /** Returns how many secrets there are, but not the secrets themselves. */
    @Override
    public String toString() {
        return "HttpAccess[" + secrets + "]";
    }
}
