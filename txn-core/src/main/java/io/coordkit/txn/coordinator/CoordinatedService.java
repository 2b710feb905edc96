package io.coordkit.txn.coordinator;

import io.coordkit.txn.AbortCause;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TxnAdmin;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.TxnStatus;
import io.coordkit.txn.coordinator.internal.CoordinatorEngine;
import io.coordkit.txn.internal.SingleRuns;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The base class of Coordkit's transaction coordinators. It implements the operations of {@link TxnService}, which are
 * the same for all kinds of transactions. Thread-safe.
 */
public abstract class CoordinatedService implements TxnService {
    private final CoordinatorEngine coordinator;

    @SuppressWarnings("this-escape") // nothing is called before runOnce
    private final SingleRuns singleRuns =
            new SingleRuns(this::outcomeOfThisKind, gid -> engine().waitsForThisThread(gid), System::nanoTime);

    /** Internal: the engine is closed together with this service. */
    protected CoordinatedService(CoordinatorEngine coordinator) {
        this.coordinator = coordinator;
    }

    /** Internal: the engine that runs the transactions. */
    protected final CoordinatorEngine engine() {
        return coordinator;
    }

    @Override
    public Outcome<Void> runOnce(String gid, Duration wait, Run work) throws InterruptedException {
        coordinator.requireReady(); // during an outage, reading the log would keep every caller waiting
        return singleRuns.run(gid, wait, work);
    }

    /** Rejects the commit of another kind of transaction. The participants are unknown until the work has run. */
    private Optional<TxnStatus> outcomeOfThisKind(String gid) {
        Optional<TxnStatus> decided = outcome(gid);
        if (decided.isPresent() && decided.get().state().isCommit()) {
            coordinator.requireSameKind(gid);
            if (!decided.get().state().isFinished()) {
                coordinator.awaitEarlierRun(gid);
            }
        }
        return decided;
    }

    @Override
    public Optional<TxnStatus> outcome(String gid) {
        return coordinator.outcome(gid);
    }

    @Override
    public Optional<AbortCause> abortCause(String gid) {
        return coordinator.abortCause(gid);
    }

    @Override
    public TxnStatus resolve(String gid) {
        return coordinator.resolve(gid);
    }

    @Override
    public final List<TxnStatus> unfinished(int limit) {
        return coordinator.unfinished(limit);
    }

    @Override
    public InquiryEndpoint inquiries() {
        return coordinator.inquiries();
    }

    @Override
    public TxnAdmin admin() {
        return coordinator.admin();
    }

    /**
     * Aborts the transactions whose branches are still voting, waits for that for at most 10 s, and stops. Decided
     * transactions that are not completed stay in the transaction log. Idempotent.
     */
    @Override
    public void close() {
        coordinator.close();
    }
}
