package io.coordkit.txn.core.internal.participant;

import io.coordkit.txn.spi.BranchCall;
import java.util.List;

/** Confirms several branches of a participant in one local transaction. Implementations are thread-safe. */
public interface SharedConfirms {
    /** Whether new confirms should form groups at this moment. Does not block. */
    boolean isUseful();

    /**
     * Returns true only if all these confirms are committed. After false, each call must run alone. That is safe even if
     * the commit has only lost its answer, because the guard recognises the confirmed branches.
     *
     * @param calls two or more first attempts
     */
    boolean confirmAll(List<BranchCall> calls);
}
