package io.coordkit.testkit.internal;

import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/**
 * Skips a test also where JUnit would take a {@link MissingServer} for a failure. JUnit finds this extension by itself.
 * Stateless. It covers these cases:
 *
 * <ul>
 *   <li>Another exception wraps it, for example that of a parameter or of another thread.
 *   <li>A static field of the test class asks for the server.
 *   <li>The clean-up fails, because it closes things that were never opened.
 * </ul>
 */
public final class SkipWithoutServers
        implements ExecutionCondition, TestExecutionExceptionHandler, LifecycleMethodExecutionExceptionHandler {
    private static final int MAX_CAUSES = 20; // causes may form a circle

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext test) {
        try {
            if (Boolean.getBoolean(MissingServer.SKIP)) {
                test.getTestClass().ifPresent(SkipWithoutServers::initialize);
            }
            return ConditionEvaluationResult.enabled("No static field lacks a server");
        } catch (ExceptionInInitializerError failure) {
            return ConditionEvaluationResult.disabled(
                    missingServer(failure).orElseThrow(() -> failure).getMessage());
        }
    }

    private static void initialize(Class<?> type) {
        try {
            Class.forName(type.getName(), true, type.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(type + " is not known to its own class loader", e);
        }
    }

    @Override
    public void handleBeforeAllMethodExecutionException(ExtensionContext test, Throwable failure) throws Throwable {
        throw missingServer(failure).orElse(failure);
    }

    @Override
    public void handleBeforeEachMethodExecutionException(ExtensionContext test, Throwable failure) throws Throwable {
        throw missingServer(failure).orElse(failure);
    }

    @Override
    public void handleTestExecutionException(ExtensionContext test, Throwable failure) throws Throwable {
        throw missingServer(failure).orElse(failure);
    }

    @Override
    public void handleAfterEachMethodExecutionException(ExtensionContext test, Throwable failure) throws Throwable {
        throwUnlessSkipped(test, failure);
    }

    @Override
    public void handleAfterAllMethodExecutionException(ExtensionContext test, Throwable failure) throws Throwable {
        throwUnlessSkipped(test, failure);
    }

    private static void throwUnlessSkipped(ExtensionContext test, Throwable failure) throws Throwable {
        if (test.getExecutionException().filter(MissingServer.class::isInstance).isEmpty()) {
            throw missingServer(failure).orElse(failure);
        }
    }

    private static Optional<Throwable> missingServer(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .filter(MissingServer.class::isInstance)
                .findFirst();
    }
}
