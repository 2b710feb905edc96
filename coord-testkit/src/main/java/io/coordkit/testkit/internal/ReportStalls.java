package io.coordkit.testkit.internal;

import io.coordkit.CoordException;
import io.coordkit.testkit.TooLate;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/**
 * Marks the failures that a measured stall of the machine explains. For example, a virtual machine stands still for
 * three seconds, and a lock with a TTL of two is lost. The test still fails, but {@code scripts/run-tests} repeats it.
 *
 * <p>JUnit finds this extension by itself. It acts only with the configuration parameter {@value #ENABLED}. Stateless.
 */
public final class ReportStalls
        implements BeforeAllCallback,
                BeforeEachCallback,
                TestExecutionExceptionHandler,
                LifecycleMethodExecutionExceptionHandler {
    static final String ENABLED = "coordkit.report-stalls";

    private static final Namespace NAMESPACE = Namespace.create(ReportStalls.class);
    private static final int MAX_CAUSES = 20; // causes may form a circle

    /** A stall of one second does not explain why a test has waited in vain for a minute. */
    private static final int MAX_TEST_IN_STALLS = 20;

    private record Start(StallMeter meter, Duration earlierStalls, long nanoTime) {}

    /** {@code scripts/run-tests} knows the name of this class. */
    static final class Stalled extends AssertionError {
        private static final long serialVersionUID = 1L;

        Stalled(Duration stall, Throwable failure) {
            super("The machine stood still for " + stall.toMillis() + " ms during this test: " + failure, failure);
        }
    }

    @Override
    public void beforeAll(ExtensionContext test) {
        beforeEach(test);
    }

    @Override
    public void beforeEach(ExtensionContext test) {
        if (test.getConfigurationParameter(ENABLED, Boolean::parseBoolean).orElse(false)) {
            StallMeter meter = test.getRoot()
                    .getStore(NAMESPACE)
                    .computeIfAbsent(StallMeter.class, key -> StallMeter.start(), StallMeter.class);
            test.getStore(NAMESPACE).put(Start.class, new Start(meter, meter.total(), System.nanoTime()));
        }
    }

    @Override
    public void handleBeforeAllMethodExecutionException(ExtensionContext test, Throwable failure) throws Throwable {
        handleTestExecutionException(test, failure);
    }

    @Override
    public void handleBeforeEachMethodExecutionException(ExtensionContext test, Throwable failure) throws Throwable {
        handleTestExecutionException(test, failure);
    }

    @Override
    public void handleTestExecutionException(ExtensionContext test, Throwable failure) throws Throwable {
        Start start = test.getStore(NAMESPACE).get(Start.class, Start.class);
        if (start == null) {
            throw failure;
        }
        Duration stall = start.meter().total().minus(start.earlierStalls());
        Duration took = Duration.ofNanos(System.nanoTime() - start.nanoTime());
        throw explains(stall, took, failure) ? new Stalled(stall, failure) : failure;
    }

    /** A stall can explain a timeout, or one of Coordkit's exceptions. It never explains a wrong result. */
    static boolean explains(Duration stall, Duration ofTest, Throwable failure) {
        return stall.multipliedBy(MAX_TEST_IN_STALLS).compareTo(ofTest) > 0
                && Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                        .limit(MAX_CAUSES)
                        .anyMatch(cause -> cause instanceof TooLate
                                || cause instanceof TimeoutException
                                || cause instanceof ServerTimeoutException
                                || cause instanceof CoordException);
    }
}
