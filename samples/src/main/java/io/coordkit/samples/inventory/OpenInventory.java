package io.coordkit.samples.inventory;

import io.coordkit.Coordkit;
import io.grpc.BindableService;
import java.util.List;
import java.util.function.IntSupplier;

/**
 * What the inventory service gets from Coordkit, with any kind of transaction.
 *
 * @param grpcServices take the calls of the order service's transactions
 * @param inDoubt the number of prepared branches that wait for an outcome
 */
record OpenInventory(Coordkit kit, List<BindableService> grpcServices, IntSupplier inDoubt) implements AutoCloseable {
    /** For TCC, which prepares no branches. */
    OpenInventory(Coordkit kit, List<BindableService> grpcServices) {
        this(kit, grpcServices, () -> 0);
    }

    @Override
    public void close() {
        kit.close();
    }
}
