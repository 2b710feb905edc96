package io.coordkit.txn.saga;

import io.coordkit.txn.ParticipantSteps;
import org.jspecify.annotations.Nullable;

/**
 * The code of a participant of sagas, before it has a type and a database.
 *
 * @param compensation null if the action cannot be undone
 */
record ActionSteps<Q, R>(
        GuardedSagaParticipant.Action<Q, R> action, GuardedSagaParticipant.@Nullable Compensation<Q, R> compensation)
        implements ParticipantSteps<Q, R> {}
