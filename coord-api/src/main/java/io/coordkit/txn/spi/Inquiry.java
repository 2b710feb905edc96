package io.coordkit.txn.spi;

import io.coordkit.txn.internal.TxnNames;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * A participant's question to the transaction log: must a reserved branch be confirmed or cancelled? A branch is one
 * participant's part of a transaction. Immutable.
 *
 * <p>Suppose that branch 1 reserves two seats, and the coordinator crashes. The transaction runs again with the same
 * global ID (gid), and commits. But this time, its branch 1 is at another participant. The two seats must not be
 * confirmed then. So an outcome query should also carry the {@link #participant} and the {@link #payloadHash} of its
 * try; see {@link #about}.
 *
 * <p>These two values are not components of the record. An outcome query that you create from the three components
 * lacks them, but is equal to this one.
 *
 * @param origin the coordinator and the log of the transaction, as the participant got them with the try
 */
public record Inquiry(String gid, String branch, TxnOrigin origin) {
    /**
     * Separates the branch ID, the participant and the hash, which share the field {@code branch}. Transports send
     * that field as it is, and processes of release 8 split it in the same way.
     */
    private static final String SEPARATOR = "\u001f";

    private static final int PARTS = 3;
    private static final Pattern HASH = Pattern.compile("([0-9a-f]{64})?");

    public Inquiry {
        TxnNames.gid(gid);
        TxnNames.branch(part(branch, 0));
        checkTry(part(branch, 1), part(branch, 2));
    }

    @Override
    public String branch() {
        return part(branch, 0);
    }

    /** The {@link BranchCall#participant} of the try; empty if it is unknown. */
    public String participant() {
        return part(branch, 1);
    }

    /** The {@link io.coordkit.txn.Payload#sha256} of the try's payload; empty if it is unknown. */
    public String payloadHash() {
        return part(branch, 2);
    }

    /**
     * Returns a copy of this outcome query with the participant and the payload's hash of the try. The log compares
     * them with the committed branch, and answers "cancel" if they differ. So never guess a value. Pass an empty string
     * if it is unknown, and it is not compared.
     *
     * @param participant exactly as the coordinator sent it. A participant's own name may be another one
     * @param payloadHash 64 lower-case hexadecimal digits
     * @throws IllegalArgumentException if a value is malformed
     */
    public Inquiry about(String participant, String payloadHash) {
        checkTry(participant, payloadHash);
        return new Inquiry(gid, String.join(SEPARATOR, branch(), participant, payloadHash), origin);
    }

    private static void checkTry(String participant, String payloadHash) {
        if (!participant.isEmpty()) {
            TxnNames.participant(participant);
        }
        if (!HASH.matcher(payloadHash).matches()) {
            throw new IllegalArgumentException("payload hash must be 64 lower-case hexadecimal digits");
        }
    }

    private static String part(String field, int index) {
        String[] parts = field.split(SEPARATOR, -1);
        if (parts.length == PARTS) {
            return parts[index];
        }
        return index == 0 ? field : "";
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Inquiry that
                && gid.equals(that.gid)
                && branch().equals(that.branch())
                && origin.equals(that.origin);
    }

    @Override
    public int hashCode() {
        return Objects.hash(gid, branch(), origin);
    }

    @Override
    public String toString() {
        String named = participant().isEmpty() ? "" : ", participant=" + participant();
        return "Inquiry[gid=" + gid + ", branch=" + branch() + named + ", origin=" + origin + "]";
    }
}
