package io.coordkit.txn.tcc.internal.external;

import io.coordkit.CoordException;
import io.coordkit.txn.core.internal.participant.BranchTurns;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.tcc.internal.table.BranchKey;
import io.coordkit.txn.tcc.internal.table.ExternalCallRow;
import io.coordkit.txn.tcc.internal.table.NotesTable;
import io.coordkit.txn.tcc.internal.table.RowTransactions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Keeps the retries of a slow external call from using up the threads: they wait for that call. Correctness does not
 * depend on it. Thread-safe.
 *
 * <p>A call may never return. So it is overtaken once its row has a new revision, for example after an operator has
 * resolved it. Retries do not wait for an overtaken call. The {@link ExternalCallGuard} notices if it succeeds late.
 */
public final class InFlightExternalCalls {
    /** Short, because a retry blocks a thread while it waits for the earlier call. */
    private static final Duration MAX_REPEAT_WAIT = Duration.ofSeconds(2);

    private final RowTransactions database;
    private final NotesTable table;
    private final BranchTurns turns = BranchTurns.always();

    private final Set<Running> running = ConcurrentHashMap.newKeySet();

    /**
     * A call that is at the external service, with the revision at which it has begun. The call alone would be no key,
     * because all calls after an outcome query are equal.
     */
    private record Running(BranchCall call, int revision) {}

    public InFlightExternalCalls(RowTransactions database, NotesTable table) {
        this.database = database;
        this.table = table;
    }

    /** Runs the work when the earlier calls of this operation have ended. A cancel does not wait for its try. */
    public TryReply inTurn(BranchCall call, Supplier<TryReply> work) {
        List<Integer> earlier = revisions(other ->
                other.operation() == call.operation() && BranchKey.of(other).equals(BranchKey.of(call)));
        String since = earlier.isEmpty()
                ? ""
                : storedRevision(call)
                        .filter(stored -> earlier.stream().anyMatch(begun -> !begun.equals(stored)))
                        .map(stored -> " " + stored)
                        .orElse("");
        return turns.run(call.gid(), call.branch() + " " + call.operation() + since, MAX_REPEAT_WAIT, work)
                .orElseThrow(() -> RowTransactions.stillRunning(call));
    }

    /** Runs the call of the external service that this row has allowed. */
    public <T> T callService(BranchCall call, ExternalCallRow row, Supplier<T> work) {
        Running begun = new Running(call, row.notes().revision);
        running.add(begun);
        try {
            return work.get();
        } finally {
            running.remove(begun);
        }
    }

    public boolean isOvertaken(BranchCall call) {
        List<Integer> begun = revisions(call::equals);
        return !begun.isEmpty()
                && storedRevision(call)
                        .filter(stored -> !begun.contains(stored))
                        .isPresent();
    }

    private List<Integer> revisions(Predicate<BranchCall> which) {
        return running.stream()
                .filter(each -> which.test(each.call()))
                .map(Running::revision)
                .toList();
    }

    /** A deleted row has a revision that no call has. Empty if the database fails; the next retry asks again. */
    private Optional<Integer> storedRevision(BranchCall call) {
        try {
            return Optional.of(database.run(call, sql -> table.find(sql, BranchKey.of(call)))
                    .map(branch -> branch.notes().revision)
                    .orElse(-1));
        } catch (CoordException e) {
            return Optional.empty();
        }
    }
}
