package io.coordkit.console.internal.txn;

import io.coordkit.txn.internal.TxnEntry;
import io.coordkit.txn.internal.TxnOperatorView;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The transaction logs of an application. TCC and two-phase commit may share one, or have one each. Thread-safe. */
final class TxnLogs {
    private static final Comparator<Found> MOST_URGENT_FIRST = Comparator.comparing(
                    (Found found) -> !found.entry().needsOperator())
            .thenComparing(found -> found.entry().status().state().isFinished());

    private final List<TxnOperatorView> given;
    private volatile @Nullable List<TxnOperatorView> distinct;

    /** An entry, and the log that has it. */
    record Found(TxnOperatorView operatorView, TxnEntry entry) {}

    TxnLogs(List<TxnOperatorView> given) {
        this.given = List.copyOf(given);
        this.distinct = given.size() == 1 ? this.given : null;
    }

    /** Returns each log once. Two addresses may lead to the same log, so only its random ID can tell. */
    List<TxnOperatorView> all() {
        List<TxnOperatorView> known = distinct;
        if (known == null) {
            Map<String, TxnOperatorView> byIdentity = new LinkedHashMap<>();
            given.forEach(operatorView ->
                    byIdentity.merge(operatorView.log().identity(), operatorView, TxnOperatorView::sharedWith));
            known = List.copyOf(byIdentity.values());
            distinct = byIdentity.containsKey("") ? null : known;
        }
        return known;
    }

    /** Returns the entries for a gid in all logs, the most urgent one first. */
    List<Found> find(String gid) {
        return all().stream()
                .flatMap(operatorView ->
                        operatorView.log().find(gid).map(entry -> new Found(operatorView, entry)).stream())
                .sorted(MOST_URGENT_FIRST)
                .toList();
    }
}
