package io.coordkit.txn.coordinator;

import io.coordkit.txn.coordinator.internal.EnlistedBranches;
import io.coordkit.txn.spi.TxnBranch;
import java.util.List;
import java.util.Set;

/**
 * Internal: collects the branches of a transaction while its body runs. A branch is one participant's part of the
 * transaction.
 *
 * <p>This class remains so that code written for earlier versions still works. The implementation and its documentation
 * are in {@code EnlistedBranches}.
 *
 * @deprecated This class is public by accident. It keeps working, but applications should not use it.
 */
@Deprecated(since = "0.1.0")
public final class Enlistment {
    private final EnlistedBranches branches;

    public Enlistment(String gid, Set<String> participants) {
        this.branches = new EnlistedBranches(gid, "tcc", participants);
    }

    public String gid() {
        return branches.gid();
    }

    public String enlist(String participant, byte[] payload) {
        return branches.enlist(participant, payload);
    }

    public List<TxnBranch> branches() {
        return branches.branches();
    }

    public int next() {
        return branches.next();
    }

    public void add(TxnBranch branch) {
        branches.add(branch);
    }

    public void fail(String joined, Throwable cause) {
        branches.fail(joined, cause);
    }

    public void requireWhole() {
        branches.requireNoJoinedFailure();
    }

    public List<TxnBranch> end() {
        return branches.end();
    }
}
