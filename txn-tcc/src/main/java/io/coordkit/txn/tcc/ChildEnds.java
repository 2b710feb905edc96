package io.coordkit.txn.tcc;

import io.coordkit.internal.WorkGate;
import io.coordkit.internal.concurrent.CancellableStages;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.sql.Statements;
import io.coordkit.time.Scheduler;
import io.coordkit.txn.Payload;
import io.coordkit.txn.coordinator.internal.AnswerText;
import io.coordkit.txn.internal.ChildFailedException;
import io.coordkit.txn.internal.FailureText;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.tcc.internal.table.BranchKey;
import io.coordkit.txn.tcc.internal.table.BranchNotes;
import io.coordkit.txn.tcc.internal.table.ChildTable;
import io.coordkit.txn.tcc.internal.table.ChildTable.Child;
import io.coordkit.txn.tcc.internal.table.NotesTable;
import io.coordkit.txn.tcc.internal.table.RowTransactions;
import io.coordkit.txn.tcc.internal.table.StoredBranch;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the confirm or cancel of a parent on to its children. The parent has committed by then, and holds no lock or
 * connection. It acknowledges only when all children have, so the root's retries and alerts cover them. Until then, its
 * row also stays due for the {@link ReservationSweeper}. Thread-safe.
 */
final class ChildEnds {
    /** The guard's answer to a confirm or cancel that its children may still lack. It never leaves the participant. */
    static final TryReply CHILDREN_FOLLOW = TryReply.done(Payload.of(new byte[0]));

    private static final Logger log = LoggerFactory.getLogger(GuardedParticipant.class);
    private static final int THREADS = 2;

    private final CallChains chains;
    private final Scheduler scheduler;
    private final RowTransactions rows;
    private final NotesTable parents;
    private final ChildTable children;
    private final Orphans orphans;
    private final Executor readers;

    /** Apart from the readers, because nobody waits for these writes. */
    private final ExecutorService writers;

    /** @param problem empty if the child has acknowledged */
    private record Answer(Child child, Optional<String> problem, boolean needsOperator) {}

    ChildEnds(
            ParticipantRuntime runtime,
            RowTransactions rows,
            NotesTable parents,
            ChildTable children,
            Orphans orphans) {
        this.chains = runtime.chains();
        this.scheduler = runtime.scheduler();
        this.rows = rows;
        this.parents = parents;
        this.children = children;
        this.orphans = orphans;
        this.readers = runtime.client().threads().pool("coordkit-child-ends", THREADS);
        this.writers = runtime.client().threads().pool("coordkit-child-notes", THREADS);
    }

    /** Returns the answer for the caller, given that of the guard. */
    @SuppressWarnings("ReferenceEquality") // a try can have an equal result
    CompletableFuture<TryReply> after(BranchCall call, CompletableFuture<TryReply> own) {
        CompletableFuture<TryReply> answer = own.thenCompose(reply -> {
            if (reply == CHILDREN_FOLLOW) {
                return forward(call);
            }
            boolean isOpen = call.operation() == Operation.TRY && !(reply.reply() instanceof BranchReply.Refused);
            return isOpen || !orphans.mayExist(call)
                    ? CompletableFuture.completedFuture(reply)
                    : orphans.free(call, List.of()).thenApply(_ -> reply);
        });
        return CancellableStages.passingOn(answer, own);
    }

    private CompletableFuture<TryReply> forward(BranchCall call) {
        BranchKey key = BranchKey.of(call);
        return CompletableFuture.supplyAsync(
                        () -> rows.database().call(RowTransactions.AFTER_CONTENTION, sql -> children.lock(sql, key)),
                        readers)
                .thenCompose(recorded -> {
                    List<CompletableFuture<Answer>> sent =
                            recorded.stream().map(child -> send(call, child)).toList();
                    return CompletableFuture.allOf(sent.toArray(CompletableFuture[]::new))
                            .thenCombine(
                                    orphans.free(call, recorded),
                                    (_, _) -> conclude(
                                            call,
                                            sent.stream()
                                                    .map(CompletableFuture::join)
                                                    .toList()));
                });
    }

    private CompletableFuture<Answer> send(BranchCall parent, Child child) {
        CallChains.Link link = chains.linkTo(child.participant()).orElse(null);
        if (link == null) {
            return CompletableFuture.completedFuture(
                    new Answer(child, Optional.of("this service has not declared it, or is still starting"), false));
        }
        CompletableFuture<TryReply> sent = link.send(link.passOn(parent, child.branch(), child.request()), false);
        var timer = scheduler.schedule(link.limit(), () -> sent.cancel(false));
        return sent.handle((answer, failure) -> {
            timer.cancel();
            if (failure != null) {
                String cause = sent.isCancelled()
                        ? "no answer within " + LogText.duration(link.limit())
                        : AnswerText.line(null, failure);
                return new Answer(child, Optional.of(cause), false);
            }
            return answer.reply() instanceof BranchReply.Refused refused
                    ? new Answer(
                            child,
                            Optional.of(AnswerText.line(refused, null)),
                            refused.code() == BranchReply.Code.HEURISTIC)
                    : new Answer(child, Optional.empty(), false);
        });
    }

    private TryReply conclude(BranchCall call, List<Answer> all) {
        Answer blocking = all.stream()
                .filter(answer -> answer.problem().isPresent())
                .max(Comparator.comparing(Answer::needsOperator))
                .orElse(null);
        String problem = blocking == null
                ? ""
                : blocking.child() + " has not acknowledged: "
                        + blocking.problem().orElseThrow();
        writers.execute(() -> store(call, all, problem));
        if (blocking == null) {
            return TryReply.of(new BranchReply.Done());
        }
        if (blocking.needsOperator()) {
            return TryReply.of(new BranchReply.Refused(BranchReply.Code.HEURISTIC, "its " + problem));
        }
        throw new ChildFailedException(blocking.child().participant(), "The branch has ended here, but its " + problem);
    }

    /** If this fails, the sweeper sends the call again. */
    private void store(BranchCall call, List<Answer> all, String problem) {
        BranchKey key = BranchKey.of(call);
        try {
            if (!problem.isEmpty()
                    || !rows.turns()
                            .run(key.gid(), key.branch(), Duration.ZERO, () -> finish(key, all))
                            .orElse(false)) {
                rows.change(key, sql -> store(sql, key, all, problem));
            }
        } catch (RuntimeException e) {
            log.info(
                    "{}: the answers of its children could not be stored, so they are called again: {}",
                    call,
                    FailureText.of(e));
        }
    }

    /**
     * Stores that all children have acknowledged. This needs no transaction: after a crash between its statements, the
     * parent is still due, and the sweeper finishes it. Returns false if the parent has further notes.
     */
    private boolean finish(BranchKey key, List<Answer> all) {
        return rows.database().call(RowTransactions.AFTER_CONTENTION, sql -> {
            BranchNotes notes = new BranchNotes();
            removeAcknowledged(sql, key, all, notes);
            return parents.finishParent(sql, key, notes);
        });
    }

    private void removeAcknowledged(Statements sql, BranchKey key, List<Answer> all, BranchNotes notes)
            throws SQLException {
        for (Answer answer : all) {
            if (answer.problem().isEmpty()) {
                children.remove(sql, key, answer.child());
                notes.record(Instant.now().truncatedTo(ChronoUnit.MILLIS), answer.child() + " has acknowledged");
            }
        }
    }

    private boolean store(Statements sql, BranchKey key, List<Answer> all, String problem) throws SQLException {
        StoredBranch parent =
                parents.lock(sql, key).filter(StoredBranch::awaitsChildren).orElse(null);
        if (parent == null) {
            return false;
        }
        BranchNotes notes = parent.notes();
        removeAcknowledged(sql, key, all, notes);
        notes.hasChildren = !problem.isEmpty();
        notes.failures = notes.hasChildren ? notes.failures + 1 : 0;
        notes.lastError = LogText.brief(problem);
        parents.store(sql, key, parent.stored(), notes);
        return true;
    }

    /** Lets the last answers be stored, so that operators see no branch that seems to wait. */
    void close() {
        writers.shutdown();
        try {
            var _ = writers.awaitTermination(WorkGate.GRACE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
