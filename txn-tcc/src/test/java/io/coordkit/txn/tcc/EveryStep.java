package io.coordkit.txn.tcc;

import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** Business code that is the same for try, confirm and cancel, and ignores the request. */
@FunctionalInterface
interface EveryStep extends TccSteps<byte[], Void> {
    EveryStep NOTHING = step -> {};

    void run(StepContext step) throws SQLException;

    @Override
    default @Nullable Void onTry(StepContext step, byte[] request) throws SQLException {
        run(step);
        return null;
    }

    @Override
    default void onConfirm(StepContext step, byte[] request, @Nullable Void none) throws SQLException {
        run(step);
    }

    @Override
    default void onCancel(StepContext step, byte[] request, @Nullable Void none) throws SQLException {
        run(step);
    }
}
