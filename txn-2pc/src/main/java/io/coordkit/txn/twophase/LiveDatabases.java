package io.coordkit.txn.twophase;

import io.coordkit.CoordException;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.internal.XaAccess;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The databases of a running coordinator, for operators. The prepared branches are those of the last scans. Thread-safe.
 *
 * @param onePhase null if no database commits alone
 */
record LiveDatabases(List<InDoubtScan> scans, @Nullable OnePhaseCommit onePhase) implements XaAccess {
    @Override
    public Listing prepared() {
        List<Prepared> branches = scans.stream()
                .flatMap(scan -> scan.waiting().stream())
                .map(each -> new Prepared(
                        each.database(),
                        each.gid(),
                        each.branch(),
                        null,
                        each.coordinator(),
                        each.deadline(),
                        "",
                        each.age(),
                        null))
                .toList();
        Map<String, CoordException> failures = new LinkedHashMap<>();
        scans.forEach(scan -> scan.failure().ifPresent(failure -> failures.put(scan.databaseName(), failure)));
        return new Listing(branches, failures);
    }

    @Override
    public Optional<TxnStatus> committedAlone(String gid) {
        return onePhase == null ? Optional.empty() : onePhase.committed(gid);
    }

    @Override
    public Optional<TxnStatus> preventAlone(String gid, String reason) {
        return onePhase == null ? Optional.empty() : onePhase.prevent(gid, reason);
    }
}
