package io.coordkit.testkit.txn;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TryReply;
import io.coordkit.txn.spi.TxnOrigin;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A participant in memory that records every call. It answers like the guard of a real participant, which refuses late,
 * outdated and wrong calls. A test can set a script that replaces some answers. Thread-safe.
 */
final class ScriptedParticipant implements BranchEndpoint {
    /**
     * Returns an answer to replace the participant's own answer. If the result is empty, the participant answers
     * itself.
     */
    @FunctionalInterface
    interface Script extends Function<BranchCall, Optional<CompletionStage<BranchReply>>> {}

    private final Map<String, Operation> states = new HashMap<>();
    private final Map<String, Long> epochs = new HashMap<>();
    private final List<BranchCall> calls = new ArrayList<>();
    private final List<BranchCall> effects = new ArrayList<>();
    private volatile Script script = call -> Optional.empty();

    void script(Script newScript) {
        script = newScript;
    }

    /** Removes the script, so that the participant answers all calls itself. */
    void removeScript() {
        script = call -> Optional.empty();
    }

    static Optional<CompletionStage<BranchReply>> noAnswer() {
        return Optional.of(CompletableFuture.failedStage(new IllegalStateException("the connection is cut")));
    }

    static Optional<CompletionStage<BranchReply>> never() {
        return Optional.of(new CompletableFuture<>());
    }

    static Optional<CompletionStage<BranchReply>> refusal(Code code, String reason) {
        return Optional.of(CompletableFuture.completedStage(new BranchReply.Refused(code, reason)));
    }

    @Override
    public CompletionStage<BranchReply> call(BranchCall call) {
        synchronized (this) {
            calls.add(call);
        }
        return script.apply(call).orElseGet(() -> CompletableFuture.completedStage(answer(call)));
    }

    /** The result of a try is its payload and the ID of its branch, as a text. */
    @Override
    public CompletionStage<TryReply> tryForResult(BranchCall call) {
        String result = new String(call.payload().toByteArray(), UTF_8) + "/" + call.branch();
        return call(call)
                .thenApply(reply -> reply instanceof BranchReply.Done
                        ? TryReply.done(Payload.of(result.getBytes(UTF_8)))
                        : TryReply.of(reply));
    }

    /** Answers a call like the guard of a real participant. */
    synchronized BranchReply answer(BranchCall call) {
        String key = call.gid() + " " + call.branch();
        if (epochs.merge(key, call.epoch(), Math::max) > call.epoch()) {
            return new BranchReply.Refused(Code.STALE_EPOCH, call.toString());
        }
        Operation last = states.get(key);
        boolean wrong = switch (call.operation()) {
            case TRY, CAN_COMMIT -> last == Operation.CANCEL;
            case PRE_COMMIT, CONFIRM -> last == null || last == Operation.CANCEL;
            case CANCEL -> last == Operation.CONFIRM;
        };
        if (wrong) {
            boolean late = call.operation() == Operation.TRY || call.operation() == Operation.CAN_COMMIT;
            return new BranchReply.Refused(late ? Code.LATE_TRY : Code.WRONG_STATE, call.toString());
        }
        if (last == null || last.compareTo(call.operation()) < 0) {
            states.put(key, call.operation());
            effects.add(call);
        }
        return new BranchReply.Done();
    }

    /**
     * Asks for the outcome of all open reservations, as a participant does when they are old. Then confirms or cancels
     * them.
     */
    void inquire(InquiryEndpoint inquiries) {
        for (BranchCall tried : reserved()) {
            InquiryReply reply = inquiries
                    .ask(new Inquiry(tried.gid(), tried.branch(), tried.origin()))
                    .toCompletableFuture()
                    .join();
            if (reply instanceof InquiryReply.Confirm confirm) {
                answer(completion(tried, Operation.CONFIRM, confirm.epoch(), ""));
            } else if (reply instanceof InquiryReply.Cancel cancel) {
                answer(completion(tried, Operation.CANCEL, cancel.epoch(), cancel.reason()));
            }
        }
    }

    private synchronized List<BranchCall> reserved() {
        return effects.stream()
                .filter(call -> isOpen(states.get(call.gid() + " " + call.branch())))
                .toList();
    }

    private static boolean isOpen(@Nullable Operation last) {
        return last != null && last != Operation.CONFIRM && last != Operation.CANCEL;
    }

    private static BranchCall completion(BranchCall tried, Operation operation, long epoch, String reason) {
        TxnOrigin origin = new TxnOrigin(
                tried.origin().home(), tried.origin().coordinator(), Math.max(epoch, tried.epoch()), tried.deadline());
        return new BranchCall(
                tried.gid(), tried.branch(), tried.participant(), operation, 1, origin, tried.payload(), reason);
    }

    /** How often the given operation was called. */
    synchronized long deliveries(String gid, Operation operation) {
        return count(calls, gid, operation);
    }

    /** How many calls of the given operation took effect. A cancel without an earlier try counts, too. */
    synchronized long effects(String gid, Operation operation) {
        return count(effects, gid, operation);
    }

    /** The highest epoch in a call of the given operation; 0 if there was no call. */
    synchronized long epoch(String gid, Operation operation) {
        return calls.stream()
                .filter(call -> call.gid().equals(gid) && call.operation() == operation)
                .mapToLong(BranchCall::epoch)
                .max()
                .orElse(0);
    }

    /** The latest deadline in a call of the given operation. */
    synchronized Instant deadline(String gid, Operation operation) {
        return calls.stream()
                .filter(call -> call.gid().equals(gid) && call.operation() == operation)
                .map(BranchCall::deadline)
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** Whether there is a reservation that is neither confirmed nor cancelled. */
    synchronized boolean holdsReservation() {
        return states.values().stream().anyMatch(ScriptedParticipant::isOpen);
    }

    private static long count(List<BranchCall> list, String gid, Operation operation) {
        return list.stream()
                .filter(call -> call.gid().equals(gid) && call.operation() == operation)
                .count();
    }
}
