package io.coordkit.samples.breaker;

import io.coordkit.samples.service.AnswerException;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.spi.BranchEndpoint;
import io.github.resilience4j.circuitbreaker.CallNotPermittedException;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreaker.State;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig.SlidingWindowType;
import io.grpc.Status;
import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fails calls to a service at once while the service does not answer. It has three states:
 *
 * <ul>
 *   <li><b>Closed:</b> calls pass. If at least half of the last 10 calls have failed, and at least 5, it opens.
 *   <li><b>Open:</b> calls fail at once. After a pause, the next call makes it half-open.
 *   <li><b>Half-open:</b> only that call passes. If it succeeds, the breaker closes, otherwise it opens again.
 * </ul>
 *
 * <p>New work begins with {@link #require}, so it is rejected before anything is stored. A participant that refuses or
 * is busy has answered, so this is no failure. Thread-safe.
 */
public final class ServiceBreaker {
    private static final Logger log = LoggerFactory.getLogger(ServiceBreaker.class);

    private final String service;
    private final CircuitBreaker breaker;

    /**
     * @param service the name of the called service, for messages
     * @param pause how long the breaker stays open before it lets a call pass
     */
    public ServiceBreaker(String service, Duration pause) {
        this.service = service;
        this.breaker = CircuitBreaker.of(
                service,
                CircuitBreakerConfig.custom()
                        .slidingWindow(10, 5, SlidingWindowType.COUNT_BASED)
                        .failureRateThreshold(50)
                        .waitDurationInOpenState(pause)
                        .permittedNumberOfCallsInHalfOpenState(1)
                        .ignoreExceptions(ParticipantBusyException.class)
                        .writableStackTraceEnabled(false)
                        .build());
        breaker.getEventPublisher()
                .onStateTransition(event -> tell(event.getStateTransition().getToState(), pause));
    }

    private void tell(State state, Duration pause) {
        switch (state) {
            case OPEN ->
                log.warn(
                        "Circuit breaker OPEN: the {} service does not answer. Calls fail at once for {} ms",
                        service,
                        pause.toMillis());
            case HALF_OPEN -> log.info("Circuit breaker HALF_OPEN: one call tries the {} service", service);
            case CLOSED -> log.info("Circuit breaker CLOSED: the {} service answers again", service);
            default -> log.info("Circuit breaker {} for the {} service", state, service);
        }
    }

    /**
     * Returns the participant of transactions that this service is. Its answers to tries can open and close the breaker.
     *
     * <p>The calls themselves always pass. An open breaker stops new transactions before they begin. Those that have
     * begun continue as soon as the service answers again, and a decision must be carried out in any case.
     */
    public BranchEndpoint around(BranchEndpoint participant) {
        return new BreakerEndpoint(breaker, participant);
    }

    /**
     * Calls the service.
     *
     * @throws AnswerException UNAVAILABLE, if the breaker is open and the service was not called
     */
    public <T> T call(Supplier<T> call) {
        try {
            return breaker.executeSupplier(call);
        } catch (CallNotPermittedException e) {
            throw new AnswerException(
                    Status.Code.UNAVAILABLE,
                    "the " + service + " service does not answer, so the request is rejected; try again later");
        }
    }

    /**
     * Checks that the service answers, before work begins that needs it. A closed breaker needs no call.
     *
     * @param probe a cheap call that changes nothing. So no work begins just to find out whether the service answers
     * @throws AnswerException UNAVAILABLE, if the breaker stays open
     */
    public void require(Supplier<?> probe) {
        if (breaker.getState() != State.CLOSED) {
            call(probe);
        }
    }
}
