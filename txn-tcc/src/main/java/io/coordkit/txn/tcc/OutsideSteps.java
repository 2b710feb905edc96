package io.coordkit.txn.tcc;

import io.coordkit.saga.KeyGuarantee;
import io.coordkit.txn.ParticipantSteps;
import io.coordkit.txn.RefusedException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The try, confirm and cancel of a TCC participant that calls an external service. For a payment provider, these three
 * calls authorise, capture and void a payment. See {@link #withGuarantee} and {@code docs/guides/outside-calls.md}.
 *
 * <p>Each method runs outside any database transaction. It may run several times for one branch, also concurrently and
 * in several processes. So send {@link OutsideCall#key} as the idempotency key, and send the same data each time. Set a
 * timeout on each call, because the call blocks one of the participant's threads. Implementations must be thread-safe.
 *
 * @param <Q> the type of the request
 * @param <R> the type of the try's result; {@code Void} if there is none
 */
public interface OutsideSteps<Q, R> {

    /**
     * Makes the service reserve something.
     *
     * <p>A transaction may abort before any try has got an answer. With {@link KeyGuarantee#repeatsAnswers}, Coordkit
     * then calls this method again, to learn whether there is a reservation to cancel.
     *
     * @return the result, at most 1 MiB when written; null only if the participant's type has no result
     * @throws RefusedException only if the service has answered that it has reserved nothing for this key
     * @throws Exception if the answer is unknown, for example after a timeout. The call is then retried
     */
    @Nullable
    R onTry(OutsideCall call, Q request) throws Exception;

    /**
     * Makes the service use the reservation. Runs only after the try has succeeded.
     *
     * @param result what the try returned; null if the participant's type had no result when the try ran
     * @throws Exception if the service has not confirmed. The call is then retried, also after a refusal
     */
    void onConfirm(OutsideCall call, Q request, @Nullable R result) throws Exception;

    /**
     * Makes the service give the reservation back. With {@link KeyGuarantee#repeatsAnswers}, runs only after the try
     * has succeeded. With {@link KeyGuarantee#remembersCancels}, runs whenever the try may have begun, and must send
     * {@link OutsideCall#tryKey}.
     *
     * @param result what the try returned; null if that is unknown, or if the try was refused
     * @throws Exception if the service has not cancelled. The call is then retried, also after a refusal
     */
    void onCancel(OutsideCall call, Q request, @Nullable R result) throws Exception;

    /**
     * Returns these calls as the steps of a participant, for {@link io.coordkit.CoordkitSetup}.
     *
     * @param guarantee what the service guarantees. Use the same kind in all processes of the participant
     */
    default ParticipantSteps<Q, R> withGuarantee(KeyGuarantee guarantee) {
        return new GuaranteedSteps<>(this, Objects.requireNonNull(guarantee, "guarantee"));
    }
}
