package io.coordkit.txn.grpc;

import io.coordkit.ServiceAccess;
import io.coordkit.internal.SharedSecrets;

/**
 * The access control of this module's gRPC services: it admits only clients with a shared secret, or every client that
 * reaches the server.
 *
 * <p>Clients send the secret in the metadata {@code authorization}, as a bearer token (RFC 6750, section 2.1). Unless
 * the channel is encrypted, anyone who eavesdrops on the network can read the secret.
 *
 * <p>A call without the secret, or with a wrong one, gets the status UNAUTHENTICATED and has no effect. Coordinators
 * and participants do not treat that status as a refusal. They retry the call, so nothing is lost while the two sides
 * have different secrets.
 *
 * <p>To rotate a secret, first let the servers accept the new one too ({@link #orSecret}). Then give the new secret to
 * the clients. Then remove the old one from the servers. Immutable.
 */
public final class Access extends ServiceAccess {
    private static final Access OPEN = new Access(SharedSecrets.NONE);

    private final SharedSecrets secrets;

    private Access(SharedSecrets secrets) {
        super(secrets);
        this.secrets = secrets;
    }

    /**
     * Lets every client that reaches the services confirm and cancel branches, and abort transactions. Use this only in
     * protected networks, or with client certificates.
     */
    public static Access open() {
        return OPEN;
    }

    /**
     * Lets only clients with this secret call the services.
     *
     * @param secret 16 to 256 printable ASCII characters without spaces
     * @throws IllegalArgumentException if the secret is malformed; the message does not contain it
     */
    public static Access secret(String secret) {
        return new Access(SharedSecrets.of(secret));
    }

    /**
     * Returns a copy with one more secret. Servers accept all secrets of the copy. Clients send only the first one.
     *
     * @throws IllegalStateException if this access requires no secret
     */
    public Access orSecret(String another) {
        return new Access(secrets.or(another));
    }

    SharedSecrets secrets() {
        return secrets;
    }

    /** Returns how many secrets there are, but not the secrets themselves. */
    @Override
    public String toString() {
        return "Access[" + secrets + "]";
    }
}
