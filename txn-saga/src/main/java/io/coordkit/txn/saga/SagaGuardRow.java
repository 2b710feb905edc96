package io.coordkit.txn.saga;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.saga.spi.SagaCall;
import io.coordkit.txn.Payload;
import io.coordkit.txn.internal.BranchIdentity;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.TryReply;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;

/**
 * The row of a step in the guard table of a participant. Immutable.
 *
 * @param state one of the constants. Their meaning never changes
 * @param seen the number of calls; 1 if the current transaction has inserted the row
 * @param result what the action returned, or the reason of its refusal
 */
record SagaGuardRow(
        String participant,
        int state,
        long seen,
        Optional<Payload> request,
        Optional<Payload> result,
        String businessCode) {
    static final int DONE = 1;
    static final int REFUSED = 2;
    static final int COMPENSATED = 3;

    /** Added to the state while the business logic runs a statement that may commit. */
    static final int DOUBT = 3;

    static SagaGuardRow of(ResultSet row) throws SQLException {
        return new SagaGuardRow(
                row.getString("participant"),
                row.getInt("state"),
                row.getLong("seen"),
                Optional.ofNullable(row.getBytes("request")).map(Payload::of),
                Optional.ofNullable(row.getBytes("result")).map(Payload::of),
                Objects.requireNonNullElse(row.getString("business_code"), ""));
    }

    /**
     * Returns the refusal that each call gets if the row is in doubt, or belongs to another participant. This includes
     * a compensation: sagas have no outcome queries, so nothing else would undo the action.
     *
     * <p>The run's random ID stands for both log and gid. Requests are not compared, because the first one counts.
     */
    Optional<TryReply> obstacle(SagaCall call, String reader) {
        BranchIdentity step = BranchIdentity.of(call.run(), call.step());
        if (step.ownedBy(participant).compare(step.ownedBy(reader)).isForeign()) {
            return Optional.of(refuse(
                    BranchReply.Code.PAYLOAD_MISMATCH,
                    call + " is about a step of participant '" + participant
                            + "'. Do not rename a participant while its sagas are open"));
        }
        if (state > DOUBT) {
            return Optional.of(refuse(
                    BranchReply.Code.HEURISTIC,
                    "A stored procedure has committed in the middle of an earlier call, so the step is in doubt. Remove"
                            + " that commit, repair the data, and settle the call. " + call));
        }
        return Optional.empty();
    }

    /** Returns the answer to an action that has found this row. */
    TryReply answerAgain(SagaCall call) {
        return switch (state) {
            case DONE -> done(result);
            case REFUSED -> {
                String reason = result.map(text -> new String(text.toByteArray(), UTF_8))
                        .orElse("");
                yield TryReply.of(
                        new BranchReply.Refused(BranchReply.Code.BUSINESS, reason).withBusinessCode(businessCode));
            }
            default -> refuse(BranchReply.Code.LATE_TRY, call + ": the action came after its compensation");
        };
    }

    static TryReply done(Optional<Payload> result) {
        return result.map(TryReply::done).orElseGet(() -> TryReply.of(new BranchReply.Done()));
    }

    static TryReply refuse(BranchReply.Code code, String reason) {
        return TryReply.of(new BranchReply.Refused(code, reason));
    }
}
