package io.coordkit.benchmarks;

import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.tcc.ConfirmList;
import io.coordkit.txn.tcc.TccSteps;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jdbi.v3.core.statement.PreparedBatch;

/** The {@link TccTransfer} with participants that can confirm a list. */
final class ListTransfer {
    /** The name of this program in tables. */
    static final String NAME = "with lists";

    private ListTransfer() {}

    static TccTransfer open(Bank bank, BiFunction<String, BranchEndpoint, BranchEndpoint> transport) {
        return new TccTransfer(
                bank,
                bank.pool(),
                TccTransfer.LEASE,
                transport,
                steps -> TccSteps.of(steps::onTry, steps::onConfirm, steps::onCancel, ListTransfer::confirm));
    }

    private static void confirm(ConfirmList<Integer, Void> list) {
        Map<Integer, Integer> counts = new TreeMap<>();
        list.requests().forEach(account -> counts.merge(account, 1, Integer::sum));
        try (PreparedBatch batch = list.handle()
                .prepareBatch("UPDATE account SET frozen = frozen - ?, balance = balance + ? WHERE id = ?")) {
            counts.forEach((account, count) -> batch.add(count, count, account));
            batch.execute();
        }
    }
}
