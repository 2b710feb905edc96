package io.coordkit.testkit;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.junit.platform.testkit.engine.Event;
import org.junit.platform.testkit.engine.Events;

/**
 * Runs a contract, a test class with numbered rules, inside another test, and returns the rules that failed. Tests use
 * this on deliberately broken implementations, to show that each rule detects its fault. The rules run at the same
 * time. Needs {@code junit-platform-testkit}. Thread-safe.
 */
public final class ContractRun {
    /** The JUnit configuration parameter with the name of the fault that the implementation must have. */
    public static final String FAULT = "coordkit.testkit.fault";

    private ContractRun() {}

    /**
     * Runs all rules on an implementation without a fault.
     *
     * @param fault the name that stands for no fault, see {@link #FAULT}
     * @throws AssertionError if a rule fails. Its message has the reason of each failure, and it has the failures as
     *     suppressed exceptions.
     */
    public static void assertNoRuleFails(Class<?> contractTest, String fault) {
        List<Event> failed = failures(contractTest, fault, List.of(selectClass(contractTest)))
                .list();
        if (!failed.isEmpty()) {
            AssertionError error = new AssertionError(
                    failed.stream().map(ContractRun::describe).collect(Collectors.joining("\n")));
            failed.forEach(event -> cause(event).ifPresent(error::addSuppressed));
            throw error;
        }
    }

    /**
     * Runs all rules, and returns the numbers of those that failed, for example {@code L7}.
     *
     * @throws IllegalStateException if the class has no tests
     */
    public static Set<String> brokenRules(Class<?> contractTest) {
        return brokenRules(contractTest, "none");
    }

    /**
     * Runs all rules on an implementation with the given fault, and returns the numbers of those that failed. The test
     * class reads the name of the fault from the configuration parameter {@link #FAULT}.
     */
    public static Set<String> brokenRules(Class<?> contractTest, String fault) {
        return brokenRules(contractTest, fault, List.of(selectClass(contractTest)));
    }

    /**
     * Runs the rule {@code itsRule}, which should detect the given fault, or all rules if {@link TestSize#isFull()} is
     * true. Returns the numbers of the rules that failed.
     */
    public static Set<String> brokenRules(Class<?> contractTest, String fault, String itsRule) {
        return TestSize.isFull() ? brokenRules(contractTest, fault) : brokenRules(contractTest, fault, Set.of(itsRule));
    }

    /**
     * Runs only the given rules on an implementation with the given fault. Returns the numbers of those that failed.
     */
    public static Set<String> brokenRules(Class<?> contractTest, String fault, Set<String> rules) {
        return brokenRules(
                contractTest,
                fault,
                AnnotationSupport.findAnnotatedMethods(contractTest, Test.class, HierarchyTraversalMode.TOP_DOWN)
                        .stream()
                        .filter(method -> rules.contains(rule(method.getName())))
                        .map(method -> selectMethod(contractTest, method))
                        .toList());
    }

    private static Set<String> brokenRules(
            Class<?> contractTest, String fault, List<? extends DiscoverySelector> selected) {
        return failures(contractTest, fault, selected).stream()
                .map(ContractRun::rule)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Events failures(Class<?> contractTest, String fault, List<? extends DiscoverySelector> selected) {
        Events tests = EngineTestKit.engine("junit-jupiter")
                .selectors(selected.toArray(DiscoverySelector[]::new))
                .configurationParameter(FAULT, fault)
                .configurationParameter("junit.jupiter.execution.parallel.enabled", "true")
                .configurationParameter("junit.jupiter.execution.parallel.mode.default", "concurrent")
                .configurationParameter("junit.jupiter.execution.parallel.config.strategy", "fixed")
                .configurationParameter("junit.jupiter.execution.parallel.config.fixed.parallelism", "16")
                .execute()
                .testEvents();
        if (tests.started().count() == 0) {
            throw new IllegalStateException(contractTest + " has no tests");
        }
        tests.failed().stream().map(ContractRun::describe).forEach(System.out::println);
        return tests.failed();
    }

    private static String rule(Event event) {
        return rule(event.getTestDescriptor().getDisplayName());
    }

    private static String rule(String name) {
        return name.substring(0, name.indexOf('_'));
    }

    private static Optional<Throwable> cause(Event failed) {
        return failed.getPayload(TestExecutionResult.class).flatMap(TestExecutionResult::getThrowable);
    }

    /** Describes why a rule failed. This helps if the fault breaks another rule than expected. */
    private static String describe(Event failed) {
        String reason = cause(failed).map(Throwable::toString).orElse("no reason given");
        return rule(failed) + ": " + reason.lines().map(String::strip).collect(Collectors.joining(" "));
    }
}
