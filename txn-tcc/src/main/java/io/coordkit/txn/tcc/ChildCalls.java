package io.coordkit.txn.tcc;

import io.coordkit.internal.concurrent.Uninterruptibly;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.sql.Statements;
import io.coordkit.jdbc.internal.runner.LocalTransaction;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.coordinator.internal.AnswerText;
import io.coordkit.txn.core.internal.participant.ConflictRefusals;
import io.coordkit.txn.core.internal.participant.ParticipantEntry;
import io.coordkit.txn.core.internal.participant.UndoableStep;
import io.coordkit.txn.internal.ChildFailedException;
import io.coordkit.txn.internal.CoordinatorId;
import io.coordkit.txn.internal.FailureText;
import io.coordkit.txn.internal.PayloadChecks;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TryReply;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out {@link StepContext#callChild} for one attempt of a try. Only for the try's thread. */
final class ChildCalls {
    private static final int MAX_CHILDREN = 16;
    private static final Logger log = LoggerFactory.getLogger(GuardedParticipant.class);

    private final Children children;
    private final LocalTransaction local;
    private final BranchCall parent;
    private final Thread owner = Thread.currentThread();

    private final List<BranchCall> recorded = new ArrayList<>();

    private boolean hasEnded;

    /** The exception of the first call that has failed. */
    private @Nullable RuntimeException failure;

    ChildCalls(Children children, LocalTransaction local, BranchCall parent) {
        this.children = children;
        this.local = local;
        this.parent = parent;
    }

    /**
     * Runs the try. If a call has failed, its child may have reserved or not. So the try fails even if it has caught
     * that.
     */
    <T> T around(Statements.Call<T> logic) throws SQLException {
        try {
            T result = logic.run();
            if (failure != null) {
                throw failure;
            }
            return result;
        } finally {
            hasEnded = true;
        }
    }

    <Q, R> R call(ParticipantType<Q, R> child, Q request) {
        if (!owner.equals(Thread.currentThread()) || hasEnded) {
            throw UndoableStep.forbidden("callChild works only on the thread of the try, and before the try returns");
        }
        if (failure != null) {
            throw failure;
        }
        try {
            return callAndRecord(child, request);
        } catch (RuntimeException e) {
            failure = e;
            throw e;
        }
    }

    @SuppressWarnings("NullAway") // without a codec, R is Void
    private <Q, R> R callAndRecord(ParticipantType<Q, R> child, Q request) {
        children.forgetUndone(local, parent, recorded);
        CallChains.Link link = linkTo(child.name());
        int earlier = (int) recorded.stream()
                .filter(each -> each.participant().equals(child.name()))
                .count();
        ChildId id = ChildId.of(parent, children.name(), earlier + 1, child.name());
        BranchCall call = link.passOn(parent, id.toString(), write(child, request));
        TryReply answer = await(link, call, child.result().isPresent());
        if (answer.reply() instanceof BranchReply.Refused refused) {
            throw passOn(call, refused);
        }
        if (answer.reply() instanceof BranchReply.Done) { // a child that has only read gets no second phase
            children.record(local, parent, call);
            recorded.add(call);
        }
        return child.result().map(codec -> read(codec, call, answer)).orElse(null);
    }

    private CallChains.Link linkTo(String child) {
        String call = "callChild('" + child + "') in participant '" + children.name() + "'";
        if (ChildId.isOfChild(parent.origin())) {
            throw UndoableStep.forbidden(call
                    + " would add a grandchild or a cycle, because this try is a child itself. Call chains "
                    + "are one level deep. Let its parent call '"
                    + child + "'");
        }
        if (children.chains().isHosted(child)) {
            throw UndoableStep.forbidden(
                    call + " names a participant of the same service, which could wait for this try's connection "
                            + "or rows. Do its work in this try, or let the transaction call it");
        }
        if (!children.asksLogs()) {
            throw UndoableStep.forbidden(
                    call + " could leave its child reserved for ever, because this participant asks no log for "
                            + "outcomes. Replace asksNobody() by asks(...)");
        }
        if (recorded.size() == MAX_CHILDREN) {
            throw UndoableStep.forbidden(call + " is one too many: a try may call " + MAX_CHILDREN
                    + " children. Send several items in one request");
        }
        if (parent.branch().length() > ChildId.MAX_PARENT
                || CoordinatorId.parse(parent.origin().coordinator()).isEmpty()) {
            throw UndoableStep.forbidden(call + " needs a branch ID of at most " + ChildId.MAX_PARENT
                    + " characters, and a coordinator of the form name/start, as Coordkit sends them");
        }
        children.table().found().lack().ifPresent(lack -> {
            throw UndoableStep.forbidden(call + " cannot record its child. " + lack);
        });
        return children.chains()
                .linkTo(child)
                .orElseThrow(() -> UndoableStep.forbidden(call
                        + " names a participant that this service has not declared. Add participant(type, url, "
                        + "access) to Coordkit.on, or set coordkit.tcc.participants."
                        + child));
    }

    private static <Q> Payload write(ParticipantType<Q, ?> child, Q request) {
        try {
            return Payload.of(child.request().write(request));
        } catch (RuntimeException e) {
            throw UndoableStep.forbidden(
                    "the request for child '" + child.name() + "' cannot be written: " + FailureText.of(e));
        }
    }

    /** The try holds its connection and its row locks meanwhile, so it waits no longer than its root does. */
    private TryReply await(CallChains.Link link, BranchCall call, boolean wantsResult) {
        Duration left = Duration.between(Instant.now(), parent.deadline());
        if (!left.isPositive()) {
            String reason =
                    "the transaction's deadline had passed before child '" + call.participant() + "' was called";
            log.warn(
                    "{} is refused: {}. If the try was not slow, compare the clocks of this machine and of"
                            + " the log's database",
                    parent,
                    reason);
            throw new RefusedException("deadline-passed", reason);
        }
        Duration limit = Collections.min(List.of(left, link.limit()));
        Silence silence = children.chains().silenceOf(call.participant());
        if (!silence.admits()) {
            throw failed(call, "it has stopped answering, and another try already waits for it");
        }
        children.orphans().called(parent, call);
        CompletableFuture<TryReply> answer = link.send(call, wantsResult);
        boolean isSilent = false;
        try {
            return Uninterruptibly.get(answer, limit);
        } catch (ExecutionException e) {
            throw failed(call, AnswerText.line(null, e.getCause()));
        } catch (TimeoutException e) {
            isSilent = true;
            answer.cancel(false);
            throw failed(call, "no answer within " + LogText.duration(limit));
        } finally {
            silence.ended(isSilent);
        }
    }

    private static ChildFailedException failed(BranchCall call, String cause) {
        return new ChildFailedException(
                call.participant(),
                "The try of child '" + call.participant() + "' (branch " + call.branch() + ") has failed: " + cause);
    }

    /** The root gets a business refusal, and a mistake in the child's code, as if it had called the child itself. */
    private RefusedException passOn(BranchCall call, BranchReply.Refused refused) {
        if (refused.code() == BranchReply.Code.BUSINESS) {
            children.orphans().refused(parent, call);
            return new RefusedException(refused.businessCode(), refused.reason());
        }
        if (refused.code() == BranchReply.Code.PAYLOAD_MISMATCH) {
            log.warn(
                    "{} is refused as a conflict: {}. If an earlier attempt of this try has called the "
                            + "child, the request has changed since. Keep times and new IDs out of the request for a"
                            + " child",
                    parent,
                    refused.reason());
            return new RefusedException(
                    ConflictRefusals.CODE,
                    "child '" + call.participant() + "' has got another request for this transaction before");
        }
        String reason = "child '" + call.participant() + "' has refused, " + AnswerText.line(refused, null);
        log.warn("{} is refused, because its {}", parent, reason);
        return new RefusedException(
                BranchReply.Code.UNSUPPORTED,
                refused.reason().startsWith(ParticipantEntry.FORBIDDEN) ? refused.reason() : reason);
    }

    private static <R> R read(Codec<R> codec, BranchCall call, TryReply answer) {
        try {
            Payload result = answer.result().orElseThrow(() -> new IOException("there is none"));
            return PayloadChecks.readNew(codec, result.toByteArray());
        } catch (IOException | RuntimeException e) {
            throw UndoableStep.forbidden("the result of child '" + call.participant() + "' cannot be read: "
                    + FailureText.of(e) + ". Give both sides the same ParticipantType");
        }
    }
}
