package io.coordkit.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;
import org.opentest4j.TestAbortedException;

/**
 * A JUnit extension that records the result of each contract rule, for {@link ConformanceMatrix}. A contract is a test
 * class with numbered rules, which all implementations of an interface must pass. It writes results only if the system
 * property {@code coordkit.conformance} names a directory. Each JVM then writes one file there. Each line is one
 * result, with tabs between its parts.
 *
 * <p>Thread-safe.
 */
public final class Conformance implements BeforeAllCallback, AfterAllCallback, TestWatcher {
    /** The system property that names the directory for the results. */
    public static final String PROPERTY = "coordkit.conformance";

    static final String PASSED = "passed";
    static final String FAILED = "failed";
    static final String SKIPPED = "skipped";
    /**
     * The result of a test that failed during a measured stall of the machine, and passed when it was repeated. Only
     * scripts/run-tests writes this result.
     */
    static final String LATE = "late";

    static final String NOT_PROMISED = "not promised";
    static final String STAND_IN = "stand-in";

    private static final Pattern RULE = Pattern.compile("^([A-Z]\\d+)_");

    /**
     * Records that the backend does not promise these rules. For such a rule, the test has checked only that the
     * backend rejects the feature or works without it.
     *
     * @param test the class that runs the contract
     * @param guarantee the guarantee that the backend lacks
     * @param rules the numbers of the rules
     */
    public static void notPromised(Class<?> test, Enum<?> guarantee, String... rules) {
        notPromised(test, guarantee.name(), rules);
    }

    /**
     * Records that the backend does not promise these rules, because it lacks an optional part that is not a guarantee.
     *
     * @param test the class that runs the contract
     * @param part the missing part, for example {@code admin()}
     * @param rules the numbers of the rules
     */
    public static void notPromised(Class<?> test, String part, String... rules) {
        for (String rule : rules) {
            result(test, rule, NOT_PROMISED, part);
        }
    }

    /** Records the result of a rule that has no test method of its own. */
    public static void checked(Class<?> test, String rule, boolean passed) {
        result(test, rule, passed ? PASSED : FAILED, "");
    }

    /** Names the test's column after another server, which has run in place of the one in the test's name. */
    public static void standIn(Class<?> test, String named, String actual) {
        note(STAND_IN, contract(test), backend(test), backend(test).replace(named, actual));
    }

    /** Writes one line with these parts to the results, if the system property names a directory for them. */
    public static void note(String... parts) {
        Optional.ofNullable(System.getProperty(PROPERTY)).map(Path::of).ifPresent(directory -> {
            String line = Stream.of(parts)
                    .map(part -> part.replaceAll("\\s+", " "))
                    .collect(Collectors.joining("\t", "", "\n"));
            try {
                Files.createDirectories(directory);
                Files.writeString(
                        directory.resolve(ProcessHandle.current().pid() + ".tsv"),
                        line,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.APPEND);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        if (!contract(context.getRequiredTestClass()).isEmpty()) {
            note("class", contract(context.getRequiredTestClass()), backend(context.getRequiredTestClass()));
            note("server", "Java", Runtime.version().toString(), "this JVM");
        }
    }

    /** Records why a whole class was skipped, because JUnit then reports no result for its rules. */
    @Override
    public void afterAll(ExtensionContext context) {
        Class<?> test = context.getRequiredTestClass();
        context.getExecutionException()
                .filter(cause ->
                        cause instanceof TestAbortedException && !contract(test).isEmpty())
                .ifPresent(cause -> note(SKIPPED, contract(test), backend(test), String.valueOf(cause.getMessage())));
    }

    @Override
    public void testSuccessful(ExtensionContext context) {
        result(context, PASSED, "");
    }

    @Override
    public void testFailed(ExtensionContext context, @Nullable Throwable cause) {
        result(context, FAILED, String.valueOf(cause));
    }

    @Override
    public void testAborted(ExtensionContext context, @Nullable Throwable cause) {
        result(context, SKIPPED, cause == null ? "" : String.valueOf(cause.getMessage()));
    }

    @Override
    public void testDisabled(ExtensionContext context, Optional<String> reason) {
        result(context, SKIPPED, reason.orElse("disabled"));
    }

    private static void result(ExtensionContext context, String result, String reason) {
        Matcher rule = RULE.matcher(context.getRequiredTestMethod().getName());
        if (rule.find()) {
            result(context.getRequiredTestClass(), rule.group(1), result, reason);
        }
    }

    private static void result(Class<?> test, String rule, String result, String reason) {
        note("rule", contract(test), backend(test), rule, result, reason);
    }

    /**
     * The simple name of the contract that the test class extends; empty if it extends no contract. A contract is a
     * class that registers this extension.
     */
    static String contract(Class<?> test) {
        for (Class<?> each = test; each != null; each = each.getSuperclass()) {
            if (Stream.of(each.getDeclaredAnnotationsByType(ExtendWith.class))
                    .flatMap(extensions -> Stream.of(extensions.value()))
                    .anyMatch(Conformance.class::equals)) {
                return each.getSimpleName();
            }
        }
        return "";
    }

    /**
     * The backend that the class tests, for example {@code Redis Sentinel}. It is the name of the test class without
     * the name of the contract.
     */
    static String backend(Class<?> test) {
        List<String> names = new ArrayList<>();
        for (Class<?> each = test; each != null; each = each.getEnclosingClass()) {
            names.add(0, each.getSimpleName());
        }
        return String.join(" ", names)
                .replaceAll(
                        "(Facade|Lock|Range|Worker|TxnLog|Guard|Coordinator|Call|Crowd|LateMessages|Processes|Threads|TwoPhase|XaParticipant|Surroundings)?(Contract)?Test",
                        "")
                .replaceAll("(?<=[a-z0-9])(?=[A-Z])", " ")
                .replace("Maria Db", "MariaDB")
                .replace("My Sql", "MySQL")
                .replace("Postgre Sql", "PostgreSQL")
                .replaceAll("\\bSql\\b", "SQL")
                .replace("Zoo Keeper", "ZooKeeper")
                .replaceAll("\\bEtcd\\b", "etcd");
    }
}
