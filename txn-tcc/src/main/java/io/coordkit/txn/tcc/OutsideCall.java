package io.coordkit.txn.tcc;

import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.internal.table.BranchKey;

/**
 * An external call: one call from a participant to an external service, such as a payment provider. All its values are
 * the same at each retry, in every process. Immutable.
 */
public final class OutsideCall {
    private final String scope;
    private final BranchCall call;
    private final Operation operation;
    private final int generation;

    /**
     * @param scope see {@code KeySalt.scope}
     * @param operation differs from that of the coordinator's call if a cancel retries the try
     * @param generation see {@code BranchNotes.generation}; 0 for a try
     */
    OutsideCall(String scope, BranchCall call, Operation operation, int generation) {
        this.scope = scope;
        this.generation = generation;
        this.call = call;
        this.operation = operation;
    }

    /**
     * The idempotency key of this call: a UUID of 36 characters in lower case. Send it to the service, so that the
     * service recognises a duplicate. It is no secret.
     *
     * <p>The key is computed from the log name, the transaction ID ({@code gid}), the branch and the operation. A
     * confirm or a cancel gets a new key if it is sent after an operator has resolved the branch manually.
     *
     * <p>Two systems with the same log name could compute equal keys. So the key also depends on a random value, the
     * salt, which is stored beside the participant's table. Tables of earlier releases keep their keys, with or without
     * a salt; see {@code docs/production/upgrades.md}.
     */
    public String key() {
        return BranchKey.of(call).idempotencyKey(scope, operation, generation);
    }

    /**
     * The {@link #key} of this branch's try. If the try's answer was lost, a cancel has no result that names the
     * reservation. It sends this key instead, so that the service can find the reservation.
     */
    public String tryKey() {
        return BranchKey.of(call).idempotencyKey(scope, Operation.TRY, 0);
    }

    /** The transaction ID. */
    public String gid() {
        return call.gid();
    }

    /** The branch's ID within the transaction. */
    public String branch() {
        return call.branch();
    }

    @Override
    public String toString() {
        return operation + " gid=" + gid() + " branch=" + branch() + " key=" + key();
    }
}
