package io.coordkit.txn.tcc;

import io.coordkit.saga.KeyGuarantee;
import io.coordkit.txn.ParticipantSteps;

/** The calls to an external service, and what that service guarantees. */
record GuaranteedSteps<Q, R>(OutsideSteps<Q, R> steps, KeyGuarantee guarantee) implements ParticipantSteps<Q, R> {}
