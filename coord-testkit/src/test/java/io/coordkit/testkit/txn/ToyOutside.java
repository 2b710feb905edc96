package io.coordkit.testkit.txn;

import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;

import io.coordkit.txn.RefusedException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.BranchReply.Code;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A participant that does only what {@link OutsideContract} needs, with its rows in memory, and has one fault. */
final class ToyOutside implements BranchEndpoint {
    /** Each fault breaks the rule at the beginning of its name. */
    enum Fault {
        NONE,
        P1_HAS_KEYS_OF_ITS_OWN_PROCESS,
        P2_FORGETS_A_TRY_THAT_FAILED,
        P3_CONFIRMS_AN_INTENT,
        P4_TRUSTS_EVERY_REFUSAL,
        P5_TAKES_A_LOST_ANSWER_FOR_SUCCESS,
        P6_ASKS_AGAIN_AFTER_A_REFUSAL,
        P7_CHECKS_THE_AGE_ONLY_AFTERWARDS,
        P8_CHECKS_THE_AGE_ONLY_BEFORE
    }

    /** One branch. */
    static final class Row {
        private final long began = System.nanoTime();
        private final BranchCall first;
        private volatile @Nullable String id;
        private volatile @Nullable RefusedException refusal;
        private volatile Operation decision = TRY;
        private volatile boolean ended;
        private volatile boolean needsAttention;

        Row(BranchCall first) {
            this.first = first;
            this.ended = first.operation() == CANCEL;
        }
    }

    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(2);
    private final Map<String, Row> rows;
    private final PaymentService service;
    private final Duration memory;
    private final Fault fault;
    private final String salt;

    ToyOutside(Map<String, Row> rows, PaymentService service, Duration memory, InquiryEndpoint log, Fault fault) {
        this.rows = rows;
        this.service = service;
        this.memory = memory;
        this.fault = fault;
        this.salt = fault == Fault.P1_HAS_KEYS_OF_ITS_OWN_PROCESS ? UUID.randomUUID() + " " : "";
        var _ = threads.scheduleWithFixedDelay(
                () -> rows.values().forEach(row -> ask(log, row.first)), 100, 100, TimeUnit.MILLISECONDS);
    }

    private void ask(InquiryEndpoint log, BranchCall of) {
        Inquiry inquiry = new Inquiry(of.gid(), of.branch(), of.origin());
        if (log.ask(inquiry).toCompletableFuture().join() instanceof InquiryReply.Cancel) {
            var _ = call(new BranchCall(of.gid(), of.branch(), "toy", CANCEL, 1, of.origin(), of.payload(), ""));
        }
    }

    @Override
    public CompletionStage<BranchReply> call(BranchCall call) {
        return CompletableFuture.supplyAsync(() -> answer(call), threads);
    }

    private BranchReply answer(BranchCall call) {
        Row row = rows.computeIfAbsent(key(call, TRY, ""), key -> new Row(call));
        try {
            check(row, false);
            if (call.operation() == TRY) {
                reserve(call, row);
            } else {
                end(call, row);
            }
            return new BranchReply.Done();
        } catch (RefusedException e) {
            return e.toReply();
        } catch (Exception e) {
            if (fault == Fault.P2_FORGETS_A_TRY_THAT_FAILED && call.operation() == TRY) {
                rows.values().remove(row);
            }
            row.ended |= fault == Fault.P5_TAKES_A_LOST_ANSWER_FOR_SUCCESS && call.operation() != TRY;
            throw new CompletionException(e);
        }
    }

    private void reserve(BranchCall call, Row row) throws Exception {
        boolean asksAgain = row.refusal == null || fault == Fault.P6_ASKS_AGAIN_AFTER_A_REFUSAL;
        if (row.decision == TRY && row.id == null && asksAgain) {
            authorise(call, row);
        }
        RefusedException refusal = row.decision == CANCEL ? new RefusedException(Code.LATE_TRY, "late") : row.refusal;
        if (refusal != null) {
            throw refusal;
        }
    }

    private void authorise(BranchCall call, Row row) throws Exception {
        check(row, fault != Fault.P7_CHECKS_THE_AGE_ONLY_AFTERWARDS);
        try {
            row.id = service.authorise(key(call, TRY, salt), "order");
        } catch (RefusedException e) {
            row.refusal = e;
        }
        check(row, fault != Fault.P8_CHECKS_THE_AGE_ONLY_BEFORE);
    }

    private void end(BranchCall call, Row row) throws Exception {
        Operation end = call.operation();
        boolean isReserved = row.id != null || (fault == Fault.P3_CONFIRMS_AN_INTENT && row.refusal == null);
        if ((row.decision != TRY && row.decision != end) || (end == CONFIRM && !isReserved)) {
            throw new RefusedException(Code.WRONG_STATE, "wrong");
        }
        row.decision = end;
        if (row.ended) {
            return;
        }
        check(row, true);
        if (!service.remembersCancels() && row.id == null && row.refusal == null) {
            authorise(call, row);
        }
        if (end == CONFIRM) {
            service.capture(key(call, end, salt), row.id);
        } else if (row.refusal == null || (service.remembersCancels() && fault != Fault.P4_TRUSTS_EVERY_REFUSAL)) {
            service.cancel(key(call, end, salt), key(call, TRY, salt), row.id);
        }
        row.ended = true;
    }

    private void check(Row row, boolean checksAge) {
        if (checksAge && System.nanoTime() - row.began >= memory.toNanos() && !isNew(row)) {
            row.needsAttention = true;
        }
        if (row.needsAttention) {
            throw new RefusedException(Code.HEURISTIC, "forgotten");
        }
    }

    /** On a slow machine, even the first call of a branch may begin late. */
    private boolean isNew(Row row) {
        return row.decision == TRY && service.keys().isEmpty();
    }

    private static String key(BranchCall call, Operation operation, String salt) {
        String names = salt + call.gid() + " " + call.branch() + " " + operation;
        return UUID.nameUUIDFromBytes(names.getBytes(StandardCharsets.UTF_8)).toString();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
