package io.coordkit.txn.twophase;

import io.coordkit.internal.sql.RowUpdate;
import io.coordkit.txn.coordinator.internal.DecidingBranch;
import io.coordkit.txn.twophase.internal.database.VotePlan;
import io.coordkit.txn.twophase.internal.database.XaBranch;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The branch that commits together with its transaction's decision, because the log is in its database. */
final class LastResource implements DecidingBranch, VotePlan.Decision {
    private final XaBranch branch;

    /** Known when all other branches have voted, because the decision leaves out the read-only ones. */
    private volatile @Nullable RowUpdate insert;

    private volatile boolean isRejected;
    private volatile boolean isAbandoned;

    LastResource(XaBranch branch) {
        this.branch = branch;
    }

    @Override
    public String id() {
        return branch.xid().branch();
    }

    @Override
    public void decideWith(RowUpdate decision) {
        insert = decision;
    }

    @Override
    public RowUpdate insert() {
        return Objects.requireNonNull(insert);
    }

    @Override
    public void rejected() {
        isRejected = true;
    }

    @Override
    public boolean mayHaveDecided() {
        return insert != null && !isRejected;
    }

    @Override
    public void abandon() {
        isAbandoned = true;
    }

    boolean isAbandoned() {
        return isAbandoned;
    }

    @Override
    public boolean hasDecided() {
        return branch.hasDecided();
    }
}
