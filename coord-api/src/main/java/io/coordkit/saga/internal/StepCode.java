package io.coordkit.saga.internal;

import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.SagaContext;
import io.coordkit.saga.SagaStep.Action;
import io.coordkit.saga.SagaStep.Compensation;
import io.coordkit.txn.ParticipantType;
import java.time.Duration;
import java.time.Instant;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * What a step does, for the module that runs sagas.
 *
 * @param <I> the type of the saga's input
 * @param <R> the type of the step's result
 */
public sealed interface StepCode<I, R> {

    boolean hasCompensation();

    record Local<I, R>(
            Action<SagaContext.Local, I, R> action,
            @Nullable Compensation<SagaContext.Local, I, R> undo) implements StepCode<I, R> {
        @Override
        public boolean hasCompensation() {
            return undo != null;
        }
    }

    record Remote<I, Q, R>(ParticipantType<Q, R> participant, BiFunction<SagaContext, I, Q> request)
            implements StepCode<I, R> {
        @Override
        public boolean hasCompensation() {
            return true;
        }
    }

    record External<I, R>(
            KeyGuarantee guarantee,
            Action<SagaContext.Outside, I, R> action,
            @Nullable Compensation<SagaContext.Outside, I, R> undo)
            implements StepCode<I, R> {
        @Override
        public boolean hasCompensation() {
            return undo != null;
        }
    }

    record Signal<I, R>(Duration timeout, @Nullable Compensation<SagaContext.Local, I, R> undo)
            implements StepCode<I, R> {
        @Override
        public boolean hasCompensation() {
            return undo != null;
        }
    }

    record Sleep<I, R>(Duration duration) implements StepCode<I, R> {
        @Override
        public boolean hasCompensation() {
            return true;
        }
    }

    record SleepUntil<I, R>(BiFunction<SagaContext, I, Instant> time) implements StepCode<I, R> {
        @Override
        public boolean hasCompensation() {
            return true;
        }
    }
}
