package io.coordkit.testkit.txn;

import io.coordkit.txn.Payload;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The parent of one branch in a call chain, in memory, with a fault of the test's choice. Thread-safe. */
final class ToyParent implements BranchEndpoint, InquiryEndpoint {
    /** Each name begins with the rule that must detect the fault. */
    enum Fault {
        NONE,
        C1_FORWARDS_ONLY_THE_FIRST_CONFIRM,
        C2_IGNORES_A_LOST_CANCEL,
        C3_NEW_CHILD_FOR_EACH_ATTEMPT,
        C4_COMMITS_AFTER_A_CAUGHT_FAILURE,
        C5_PRESUMES_ABORT,
        C6_PASSES_THE_ROOTS_ANSWER_ON,
        C7_GIVES_UP_A_CHILD_EARLY,
        C8_FORWARDS_ONCE_AFTER_AN_INQUIRY,
        C9_NEW_CHILD_FOR_EACH_REQUEST
    }

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Consumer<UnaryOperator<String>> onTry;
    private final BranchEndpoint child;
    private final InquiryEndpoint root;
    private final Fault fault;

    private int attempts;
    private boolean isTried;
    private @Nullable RuntimeException failure;

    /** The try of the child, once the parent's try has committed. */
    private @Nullable BranchCall recorded;

    private Operation state = Operation.TRY;

    ToyParent(Consumer<UnaryOperator<String>> onTry, BranchEndpoint child, InquiryEndpoint root, Fault fault) {
        this.onTry = onTry;
        this.child = child;
        this.root = root;
        this.fault = fault;
        var _ = timer.scheduleWithFixedDelay(this::sweep, 1_000, 200, TimeUnit.MILLISECONDS);
    }

    @Override
    public synchronized CompletionStage<BranchReply> call(BranchCall call) {
        try {
            if (call.operation() == Operation.TRY) {
                reserve(call);
            } else {
                end(call.operation());
            }
            return CompletableFuture.completedStage(new BranchReply.Done());
        } catch (RefusedException e) {
            return CompletableFuture.completedStage(e.toReply());
        } catch (RuntimeException e) {
            return CompletableFuture.failedStage(e);
        }
    }

    private void reserve(BranchCall parent) {
        attempts++;
        failure = null;
        List<BranchCall> called = new ArrayList<>();
        onTry.accept(request -> {
            String id = switch (fault) {
                case C3_NEW_CHILD_FOR_EACH_ATTEMPT -> "1." + attempts;
                case C9_NEW_CHILD_FOR_EACH_REQUEST -> "1." + request.hashCode();
                default -> "1.1";
            };
            called.add(new BranchCall(
                    parent.gid(), id, "child", Operation.TRY, 1, parent.origin(), Payload.of(new byte[0]), ""));
            try {
                if (child.tryForResult(called.getLast())
                                .toCompletableFuture()
                                .join()
                                .reply()
                        instanceof BranchReply.Refused refused) {
                    throw new RefusedException(refused.reason());
                }
                return request;
            } catch (RuntimeException e) {
                failure = e;
                throw e;
            }
        });
        if (failure != null && fault != Fault.C4_COMMITS_AFTER_A_CAUGHT_FAILURE) {
            throw failure;
        }
        isTried = true;
        recorded = called.isEmpty() ? null : called.getFirst();
    }

    private void end(Operation end) {
        if (state == end && fault == Fault.C1_FORWARDS_ONLY_THE_FIRST_CONFIRM) {
            return;
        }
        state = end;
        BranchCall tried = recorded;
        if (tried == null) {
            return;
        }
        var answer = child.call(
                new BranchCall(tried.gid(), tried.branch(), "child", end, 1, tried.origin(), tried.payload(), ""));
        if (fault != Fault.C2_IGNORES_A_LOST_CANCEL) {
            answer.toCompletableFuture().join();
        }
    }

    private synchronized void sweep() {
        if (recorded != null
                && (state == Operation.TRY || fault != Fault.C8_FORWARDS_ONCE_AFTER_AN_INQUIRY)
                && root.ask(new Inquiry(recorded.gid(), "1", recorded.origin()))
                                .toCompletableFuture()
                                .join()
                        instanceof InquiryReply.Confirm) {
            BranchCall tried = recorded;
            var _ = call(new BranchCall(
                    tried.gid(), "1", "parent", Operation.CONFIRM, 1, tried.origin(), tried.payload(), ""));
        }
    }

    @Override
    public synchronized CompletionStage<InquiryReply> ask(Inquiry inquiry) {
        boolean isOrphan = isTried
                ? recorded == null && fault != Fault.C6_PASSES_THE_ROOTS_ANSWER_ON
                : fault == Fault.C7_GIVES_UP_A_CHILD_EARLY;
        return isOrphan || fault == Fault.C5_PRESUMES_ABORT
                ? CompletableFuture.completedStage(new InquiryReply.Cancel(1, "unknown"))
                : root.ask(inquiry);
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
