package io.coordkit.saga.internal;

/** A stopped call that can tell more than {@link io.coordkit.saga.SagaDetails.Call}. */
public interface GuardedCall {
    /**
     * Whether the participant's guard has refused this compensation. The guard also answers a retry, so that is safe.
     */
    boolean isRefusedByGuard();
}
