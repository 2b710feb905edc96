package io.coordkit.saga.spi;

import io.coordkit.internal.logging.LogText;
import io.coordkit.txn.Payload;
import io.coordkit.txn.internal.TxnNames;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/**
 * One call from a saga to a participant. The call asks the participant to run the action of one step, or the
 * compensation that undoes the action. Immutable.
 */
public final class SagaCall {
    /** The greatest number of runs in one call of {@link SagaEndpoint#forget}. */
    public static final int MAX_FORGOTTEN = 500;

    private static final int MAX_NAME = 64;
    private static final Payload EMPTY = Payload.of(new byte[0]);

    private final String run;
    private final String step;
    private final String sagaId;
    private final String sagaName;
    private final String participant;
    private final Instant sentAt;
    private final Payload request;
    private final boolean forwardOnly;
    private final boolean repeat;
    private final boolean actionDone;

    private SagaCall(
            String run,
            String step,
            String sagaId,
            String sagaName,
            String participant,
            Instant sentAt,
            Payload request,
            boolean forwardOnly,
            boolean repeat,
            boolean actionDone) {
        this.run = check("run", run);
        this.step = check("step", step);
        this.sagaId = check("saga id", sagaId);
        this.sagaName = check("saga name", sagaName);
        this.participant = TxnNames.participant(participant);
        this.sentAt = Objects.requireNonNull(sentAt, "sentAt");
        this.request = Objects.requireNonNull(request, "request");
        this.forwardOnly = forwardOnly;
        this.repeat = repeat;
        this.actionDone = actionDone;
    }

    /**
     * Creates a call without a request, which is enough for a compensation. For an action, also call
     * {@link #withRequest}.
     *
     * @throws IllegalArgumentException unless each text is 1 to 64 printable ASCII characters without spaces
     */
    public static SagaCall of(
            String run, String step, String sagaId, String sagaName, String participant, Instant sentAt) {
        return new SagaCall(run, step, sagaId, sagaName, participant, sentAt, EMPTY, false, false, false);
    }

    /** Returns a copy of this call with the request of an action. */
    public SagaCall withRequest(Payload newRequest) {
        return new SagaCall(
                run, step, sagaId, sagaName, participant, sentAt, newRequest, forwardOnly, repeat, actionDone);
    }

    /** Returns a copy of this call with that value of {@link #isForwardOnly}. */
    public SagaCall withForwardOnly(boolean newForwardOnly) {
        return new SagaCall(
                run, step, sagaId, sagaName, participant, sentAt, request, newForwardOnly, repeat, actionDone);
    }

    /** Returns a copy of this call with that value of {@link #isRepeat}. */
    public SagaCall withRepeat(boolean newRepeat) {
        return new SagaCall(
                run, step, sagaId, sagaName, participant, sentAt, request, forwardOnly, newRepeat, actionDone);
    }

    /** Returns a copy of this call with that value of {@link #isActionDone}. */
    public SagaCall withActionDone(boolean newActionDone) {
        return new SagaCall(
                run, step, sagaId, sagaName, participant, sentAt, request, forwardOnly, repeat, newActionDone);
    }

    /**
     * Checks the argument of {@link SagaEndpoint#forget}, and returns an immutable copy.
     *
     * @throws IllegalArgumentException unless there are 1 to {@link #MAX_FORGOTTEN} valid IDs of runs
     */
    public static List<String> checkRuns(List<String> runs) {
        if (runs.isEmpty() || runs.size() > MAX_FORGOTTEN) {
            throw new IllegalArgumentException("runs must have 1 to " + MAX_FORGOTTEN + " ids, had " + runs.size());
        }
        return runs.stream().map(run -> check("run", run)).toList();
    }

    /** A random ID that the saga got at its start. A later saga with the same {@link #sagaId} has another one. */
    public String run() {
        return run;
    }

    /** The name of the step. Together with {@link #run}, it identifies the work. */
    public String step() {
        return step;
    }

    /** The ID that the application has given to the saga. */
    public String sagaId() {
        return sagaId;
    }

    /** The name of the saga's definition. */
    public String sagaName() {
        return sagaName;
    }

    /** The name under which the saga knows the participant. */
    public String participant() {
        return participant;
    }

    /**
     * The time at which the call was sent, by which a participant can recognise very late calls.
     *
     * <p>A sender may be paused for a long time, while another process takes its saga over. So the sender first reads
     * its clock, and then checks that it still owns the saga. A call that it sends after such a pause thus has the old
     * time from before the pause.
     */
    public Instant sentAt() {
        return sentAt;
    }

    /**
     * The request of an action. In a compensation, it has zero bytes, because the participant has stored the request of
     * the action.
     */
    public Payload request() {
        return request;
    }

    /**
     * Whether the saga can no longer abort. The participant then does not store a refusal, so that the action can
     * succeed after an operator has removed the cause.
     */
    public boolean isForwardOnly() {
        return forwardOnly;
    }

    /**
     * Whether an earlier attempt of this call has failed. A participant uses this hint to detect a call that crashes
     * its process again and again. False does not prove that the call is new.
     */
    public boolean isRepeat() {
        return repeat;
    }

    /**
     * Whether this call is a compensation, and the participant has earlier reported the action as done. If this is
     * false, the action may or may not have taken effect.
     *
     * <p>A participant that has no record of an action usually has nothing to undo. But if this value is true, the
     * participant has lost its record, for example in a move to another database. It must then refuse the compensation;
     * see {@link SagaEndpoint#compensate}.
     */
    public boolean isActionDone() {
        return actionDone;
    }

    private static String check(String field, String value) {
        if (value.isEmpty() || value.length() > MAX_NAME || value.chars().anyMatch(c -> c <= ' ' || c > '~')) {
            throw new IllegalArgumentException(field + " must be 1 to " + MAX_NAME
                    + " printable ASCII characters without spaces, was '" + LogText.excerpt(value) + "'");
        }
        return value;
    }

    @Override
    public String toString() {
        return "saga=" + sagaId + " step=" + step + " participant=" + participant + " run=" + run;
    }
}
