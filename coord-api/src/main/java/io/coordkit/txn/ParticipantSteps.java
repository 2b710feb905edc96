package io.coordkit.txn;

/**
 * The business logic of a participant, which you pass to {@link io.coordkit.CoordkitSetup} or define as a Spring bean.
 * Do not implement this interface directly. There are three kinds:
 *
 * <ul>
 *   <li>{@code TccSteps}: try, confirm and cancel in your own database
 *   <li>{@code OutsideSteps.withGuarantee}: try, confirm and cancel at an external service
 *   <li>{@code GuardedSagaParticipant.steps}: an action and its compensation, for sagas
 * </ul>
 *
 * @param <Q> the type of the request
 * @param <R> the type of the result; {@code Void} if there is none
 */
public interface ParticipantSteps<Q, R> {}
