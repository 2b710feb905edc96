package io.coordkit.txn.tcc.internal.table;

import io.coordkit.txn.BranchDetails;
import io.coordkit.txn.internal.Advice;
import io.coordkit.txn.internal.AttentionCause;
import io.coordkit.txn.internal.BranchIdentity;
import io.coordkit.txn.internal.OpenBranch;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.internal.table.BranchNotes.Stop;
import io.coordkit.txn.tcc.internal.table.TccGuardRow.State;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A branch's row as operators see it, and the rules for what they may do with it.
 *
 * <p>Operators never choose between confirm and cancel. A row has its decision only from a coordinator or a log.
 * Without one, they can end it only if its try has never voted yes, so that no commit can include it.
 *
 * @param keyScope see {@link KeySalt#scope}
 * @param answer the column of {@link ExternalCallTable}; unknown for other branches
 * @param decision the end that has begun; {@code TRIED} if none is known
 * @param now when the row was read
 * @param childRows empty unless {@link #with} has added them
 */
public record StoredBranch(
        BranchKey key,
        BranchIdentity identity,
        String participant,
        String home,
        Optional<String> keyScope,
        boolean isExternal,
        State stored,
        int answer,
        State decision,
        BranchNotes notes,
        Instant deadline,
        Instant now,
        List<ChildTable.Child> childRows)
        implements BranchDetails, AttentionCause.Item, Advice.Source, BranchIdentity.Source {

    @Override
    public String id() {
        return key.toString();
    }

    @Override
    public String gid() {
        return key.gid();
    }

    @Override
    public String state() {
        return switch (stored) {
            case TRIED -> "open";
            case CONFIRMED -> "confirmed";
            case CANCELLED -> "cancelled";
            case TRY_IN_DOUBT, CONFIRM_IN_DOUBT, CANCEL_IN_DOUBT -> "stopped";
        };
    }

    @Override
    public Optional<Operation> call() {
        return switch (stored) {
            case CONFIRMED, CANCELLED -> stored.end().filter(_ -> awaitsChildren());
            case CONFIRM_IN_DOUBT -> Optional.of(Operation.CONFIRM);
            case CANCEL_IN_DOUBT -> Optional.of(Operation.CANCEL);
            case TRIED -> awaitedCall();
            case TRY_IN_DOUBT -> Optional.of(awaitedCall().orElse(Operation.TRY));
        };
    }

    /** Whether the branch has ended here, and a child has not acknowledged that. */
    public boolean awaitsChildren() {
        return notes.hasChildren && stored.end().isPresent();
    }

    public StoredBranch with(List<ChildTable.Child> rows) {
        return new StoredBranch(
                key,
                identity,
                participant,
                home,
                keyScope,
                isExternal,
                stored,
                answer,
                decision,
                notes,
                deadline,
                now,
                rows);
    }

    @Override
    public Map<String, String> children() {
        Map<String, String> children = new LinkedHashMap<>();
        childRows.forEach(child -> children.put(OpenBranch.id(gid(), child.branch()), child.participant()));
        return Collections.unmodifiableMap(children);
    }

    private Optional<Operation> awaitedCall() {
        return isExternal && answer == ExternalCallTable.UNKNOWN ? Optional.of(Operation.TRY) : end();
    }

    public Optional<Operation> end() {
        return decision == State.TRIED
                ? Optional.empty()
                : Optional.of(decision == State.CONFIRMED ? Operation.CONFIRM : Operation.CANCEL);
    }

    public boolean isAtTry() {
        return call().equals(Optional.of(Operation.TRY));
    }

    @Override
    public boolean takesResult() {
        return isAtTry() && answer == ExternalCallTable.UNKNOWN;
    }

    /** Includes the columns that can change without a change of the notes. It differs by branch. */
    @Override
    public String revision() {
        return notes.revision + "." + stored.code + answer + decision.code + "." + Integer.toHexString(id().hashCode());
    }

    @Override
    public String problem() {
        return BranchAdvice.problem(this);
    }

    @Override
    public String cause() {
        return BranchAdvice.sharedCause(participant, isExternal, stored, notes, isOverdue());
    }

    boolean isOverdue() {
        return deadline.plus(BranchAdvice.OVERDUE).isBefore(now);
    }

    @Override
    public List<String> advice() {
        return advices().stream().map(Advice::labelledLine).toList();
    }

    @Override
    public List<Advice> advices() {
        return BranchInstructions.of(this);
    }

    @Override
    public String lastError() {
        return notes.lastError;
    }

    @Override
    public Map<String, String> keys() {
        Map<String, String> keys = new LinkedHashMap<>();
        if (isExternal && keyScope.isPresent()) {
            keys.put("try", key.idempotencyKey(keyScope.get(), Operation.TRY, 0));
            end().ifPresent(end -> {
                for (int generation = 0; generation <= notes.generation; generation++) {
                    String name = BranchAdvice.name(end) + (generation == 0 ? "" : " " + (generation + 1));
                    keys.put(name, key.idempotencyKey(keyScope.get(), end, generation));
                }
            });
        }
        return Collections.unmodifiableMap(keys);
    }

    @Override
    public List<String> history() {
        return List.copyOf(notes.history);
    }

    /** A branch whose calls have died or hang continues when one of them returns. An operator's stop prevents that. */
    @Override
    public boolean canStop() {
        return stored == State.TRIED ? call().isPresent() : stored == State.TRY_IN_DOUBT && notes.stop == Stop.DEATHS;
    }

    @Override
    public boolean canRetry() {
        return stored == State.TRY_IN_DOUBT && (notes.stop == Stop.OPERATOR || notes.stop == Stop.DEATHS);
    }

    @Override
    public boolean canSettle(boolean tookEffect) {
        if (stored != State.TRY_IN_DOUBT) {
            return (stored.isStopped() || awaitsChildren())
                    && tookEffect; // an ended branch has no request any more, so nothing can retry
        }
        return !isAtTry() || answer != (tookEffect ? ExternalCallTable.REFUSED : ExternalCallTable.RESERVED);
    }

    @Override
    public String toString() {
        return "Branch '" + id() + "' of participant '" + participant + "'";
    }
}
