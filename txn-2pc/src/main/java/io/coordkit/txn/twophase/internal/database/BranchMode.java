package io.coordkit.txn.twophase.internal.database;

import io.coordkit.internal.framework.TransactionConnections;
import java.sql.Connection;

/**
 * How a branch begins.
 *
 * @param isolation a constant of {@link Connection}, or {@link TransactionConnections#DEFAULT_ISOLATION}
 * @param keepsSessionLimits whether the application's statements run without Coordkit's idle timeout and answer timeout,
 *     as they would on its own pool
 */
public record BranchMode(Access access, int isolation, boolean keepsSessionLimits) {
    /** What happens in a branch. */
    public enum Access {
        /** The server rejects writes, if it can. The branch ends with its vote. */
        READ_ONLY,
        /** The application says that it only reads. So the branch keeps its snapshot, also under a newer lock. */
        READING,
        /** Only the application's statements precede the vote. So the branch can begin again, for a newer snapshot. */
        WRITING,
        /** Coordkit writes before the application does. */
        GUARDED
    }

    public static BranchMode of(Access access) {
        return new BranchMode(access, TransactionConnections.DEFAULT_ISOLATION, false);
    }

    boolean isReadOnly() {
        return access == Access.READ_ONLY;
    }

    boolean hasIsolation() {
        return isolation != TransactionConnections.DEFAULT_ISOLATION;
    }
}
