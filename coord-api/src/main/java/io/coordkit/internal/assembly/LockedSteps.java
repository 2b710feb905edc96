package io.coordkit.internal.assembly;

import io.coordkit.lock.LockClient;
import io.coordkit.txn.ParticipantSteps;
import java.time.Duration;
import java.util.Collection;
import java.util.function.Function;

/** The steps of a TCC participant, and the locks around them. */
public record LockedSteps<Q, R>(
        ParticipantSteps<Q, R> steps,
        LockClient client,
        Duration maxWait,
        Function<? super Q, ? extends Collection<String>> names,
        boolean onlyTries)
        implements ParticipantSteps<Q, R> {}
