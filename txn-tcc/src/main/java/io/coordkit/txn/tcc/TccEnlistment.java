package io.coordkit.txn.tcc;

import io.coordkit.txn.TccTransaction;
import io.coordkit.txn.coordinator.Enlistment;

/** Lets the body of a transaction enlist branches. */
@SuppressWarnings("deprecation")
record TccEnlistment(Enlistment branches) implements TccTransaction {
    @Override
    public String gid() {
        return branches.gid();
    }

    @Override
    public String enlist(String participant, byte[] payload) {
        return branches.enlist(participant, payload);
    }
}
