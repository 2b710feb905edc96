package io.coordkit.txn.coordinator.internal;

import io.coordkit.internal.logging.LogContext;
import io.coordkit.txn.LocalWork;
import io.coordkit.txn.core.internal.sql.CallerWork;
import io.coordkit.txn.spi.TransactionalLog;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.time.Duration;
import java.util.function.Consumer;

/** Does the local work and writes the commit in one database transaction. */
record LocalWorkWriter<T>(LocalWork<T> work, TransactionalLog log, CoordinatorRuntime runtime)
        implements DecisionWriter<T> {

    @Override
    public TxnRecord decide(TxnProposal proposal, TxnFacts facts, T value, Duration left, Consumer<Throwable> failed) {
        return proposal.decision().isCommit()
                ? commit(proposal, facts, FailedWork.of(work, value), left)
                : DecisionWriter.<T>inLog(runtime).decide(proposal, facts, value, left, failed);
    }

    TxnRecord commit(TxnProposal commit, TxnFacts facts, TransactionalLog.Work writes, Duration left) {
        if (runtime.localWorkAsCaller()) {
            return runtime.threads()
                    .askAsCaller(limit -> log.decide(commit, facts, new CallerWork(writes, limit)), left);
        }
        LogContext context = LogContext.here(commit.gid());
        return runtime.threads().askLocally(() -> context.call(() -> log.decide(commit, facts, writes)), left);
    }
}
