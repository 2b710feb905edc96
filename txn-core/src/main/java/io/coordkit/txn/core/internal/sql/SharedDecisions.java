package io.coordkit.txn.core.internal.sql;

import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.jdbc.internal.pool.NoConnectionException;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.core.internal.BranchCodec;
import io.coordkit.txn.core.internal.CallGroups;
import io.coordkit.txn.core.internal.LogRules;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnProposal;
import io.coordkit.txn.spi.TxnRecord;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Under load, writes the commits of several transactions in one statement. If that does not succeed, each is written
 * alone. This is safe even if the statement has only lost its answer, because each then finds its own row.
 *
 * <p>Local work and outcome queries never come here. Thread-safe.
 */
public final class SharedDecisions {
    /** So many decisions run side by side. Waiting for each other would save little, and delay their callers. */
    private static final int SIDE_BY_SIDE = 3;

    /** Keeps a statement far below the limits of servers. */
    private static final int MAX_BRANCH_BYTES = 8_192;

    /** A decision that may block a dump waits at least this long for its turn. */
    private static final Duration MIN_WAIT = Duration.ofSeconds(10);

    private static final Logger log = LoggerFactory.getLogger(SharedDecisions.class);

    private record Decision(
            TxnProposal proposal, TxnFacts facts, Executor threads, long since, CompletableFuture<TxnRecord> answer) {
        /** Returns a decision that reports this failure in place of a later one, because it may have been stored. */
        Decision inDoubtAfter(Exception lost) {
            CompletableFuture<TxnRecord> later = new CompletableFuture<>();
            var _ = later.whenComplete((entry, failure) -> {
                if (failure == null) {
                    answer.complete(entry);
                    return;
                }
                TxnException unknown = new TxnException(
                        "The transaction log did not answer the request: decision of '" + proposal.gid()
                                + "', together with others. Cause: " + SqlFailureKind.reason(lost),
                        lost);
                unknown.addSuppressed(failure);
                answer.completeExceptionally(LogDatabase.hasStoredNothing(failure) ? unknown : failure);
            });
            return new Decision(proposal, facts, threads, since, later);
        }
    }

    private final LogDatabase database;
    private final LogTable table;
    private final BiFunction<TxnProposal, TxnFacts, TxnRecord> single;
    private final CallGroups<Decision> groups =
            new CallGroups<>(SharedDecisions::start, this::writeGroup, this::startAlone);
    private final AtomicInteger unanswered = new AtomicInteger();

    /** @param single writes one decision on this thread */
    public SharedDecisions(LogDatabase database, LogTable table, BiFunction<TxnProposal, TxnFacts, TxnRecord> single) {
        this.database = database;
        this.table = table;
        this.single = single;
    }

    /** Starts to write a decision, and returns at once. */
    public CompletionStage<TxnRecord> decide(TxnProposal proposal, TxnFacts facts, Executor threads) {
        Decision decision = new Decision(proposal, facts, threads, System.nanoTime(), new CompletableFuture<>());
        if (unanswered.incrementAndGet() > SIDE_BY_SIDE && mayShare(proposal)) {
            groups.add(decision);
        } else {
            startAlone(decision);
        }
        return decision.answer().whenComplete((entry, failure) -> unanswered.decrementAndGet());
    }

    /** H2 never shares. It can damage a row if a failed statement rolls it back while an outcome query waits for it. */
    private boolean mayShare(TxnProposal proposal) {
        return proposal.decision().isCommit()
                && !table.dialect().damagesAwaitedRows()
                && BranchCodec.size(proposal.branches()) <= MAX_BRANCH_BYTES;
    }

    private static boolean start(Decision decision, Runnable task) {
        try {
            decision.threads().execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    /**
     * Fails a decision that may block a dump, if its turn has not come by its deadline. The dump may have exhausted the
     * pool, and each decision in the queue would wait for the pool's whole timeout. The failure frees its branches.
     */
    private boolean givesUp(Decision decision) {
        boolean isLate = System.nanoTime() - decision.since() > MIN_WAIT.toNanos()
                && table.mayBlockDump(decision.facts())
                && Instant.now().isAfter(decision.proposal().deadline());
        if (isLate) {
            String what = "The decision of '" + decision.proposal().gid() + "' has got no connection by its deadline";
            decision.answer()
                    .completeExceptionally(new TxnException(what, new NoConnectionException(new SQLException(what))));
        }
        return isLate;
    }

    private void startAlone(Decision decision) {
        if (!givesUp(decision) && !start(decision, () -> writeAlone(decision))) {
            decision.answer().completeExceptionally(new IllegalStateException("The coordinator is closed"));
        }
    }

    private void writeAlone(Decision decision) {
        if (givesUp(decision)) {
            return;
        }
        var _ = decision.answer()
                .completeAsync(() -> single.apply(decision.proposal(), decision.facts()), Runnable::run);
    }

    private void writeGroup(List<Decision> waiting) {
        List<Decision> group = waiting.stream().filter(each -> !givesUp(each)).toList();
        if (group.size() <= 1) {
            group.forEach(this::writeAlone);
            return;
        }
        UnaryOperator<Decision> again = UnaryOperator.identity();
        try {
            writeAll(group.stream()
                    .sorted(Comparator.comparing(each -> each.proposal().gid()))
                    .toList());
        } catch (SQLException | RuntimeException e) { // drivers throw both
            log.debug("{} decisions could not be written together, so each is written alone", group.size(), e);
            if (!LogTable.hasRejectedAll(e) && !LogDatabase.hasStoredNothing(e)) {
                again = each -> each.inDoubtAfter(e);
            }
        } finally {
            group.stream().filter(each -> !each.answer().isDone()).map(again).forEach(this::startAlone);
        }
    }

    private void writeAll(List<Decision> sorted) throws SQLException {
        List<TxnRecord> commits =
                sorted.stream().map(each -> LogRules.newRecord(each.proposal())).toList();
        List<TxnFacts> facts = sorted.stream().map(Decision::facts).toList();
        if (database.once(session -> table.insertAll(session, commits, facts)) == commits.size()) {
            for (int i = 0; i < sorted.size(); i++) {
                sorted.get(i).answer().complete(commits.get(i));
            }
        }
    }
}
