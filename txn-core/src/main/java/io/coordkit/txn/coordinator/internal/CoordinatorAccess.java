package io.coordkit.txn.coordinator.internal;

import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.internal.LogAccess;
import io.coordkit.txn.internal.StuckTransactions;
import io.coordkit.txn.internal.TxnEntry;
import io.coordkit.txn.spi.TxnBranch;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Runs the calls of operators on a coordinator's threads for the log, which nobody interrupts. Thread-safe. */
record CoordinatorAccess(LogAccess log, CoordinatorThreads threads) implements LogAccess {
    /** The timeout of the log is meant for single entries, but a count reads all unfinished ones. */
    private static final Duration MORE_FOR_COUNT = Duration.ofSeconds(15);

    @Override
    public Instant now() {
        return threads.askLog(log::now);
    }

    @Override
    public List<TxnEntry> scan(Scan scan) {
        return threads.askLog(() -> log.scan(scan));
    }

    @Override
    public List<StuckTransactions> stuck() {
        return threads.awaitLog(executor -> CompletableFuture.supplyAsync(log::stuck, executor), MORE_FOR_COUNT);
    }

    @Override
    public Optional<TxnEntry> find(String gid) {
        return threads.askLog(() -> log.find(gid));
    }

    @Override
    public List<TxnBranch> branches(String gid) {
        return threads.askLog(() -> log.branches(gid));
    }

    @Override
    public Set<String> retry(List<TxnEntry> seen) {
        return threads.askLog(() -> log.retry(seen));
    }

    @Override
    public boolean finish(TxnEntry seen, String note) {
        return threads.askLog(() -> log.finish(seen, note));
    }

    @Override
    public TxnStatus abort(String gid, String reason) {
        return threads.askLog(() -> log.abort(gid, reason));
    }
}
