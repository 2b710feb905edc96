package io.coordkit.testkit.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.commons.support.HierarchyTraversalMode.BOTTOM_UP;
import static org.junit.platform.commons.support.HierarchyTraversalMode.TOP_DOWN;

import io.coordkit.testkit.Conformance;
import io.coordkit.testkit.Rule;
import io.coordkit.testkit.server.SqlServer;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Tests a backend on a SQL database in three set-ups that are awkward, but common in applications. A set-up is a
 * configuration of the connection pool and the database. An example is a connection pool with auto-commit off. In each
 * set-up, this class runs the backend's contract tests that are marked with {@link InSurroundings}. The set-ups are
 * described in {@code docs/contributors/contract/surroundings.md}.
 *
 * <p>Needs {@code com.zaxxer:HikariCP}, {@code org.apache.tomcat:tomcat-jdbc} and the JDBC driver on the class path. On
 * PostgreSQL, the set-up with PgBouncer (rule S2) is skipped if the program {@code pgbouncer} is not installed.
 */
@Tag("contract")
@ExtendWith(Conformance.class)
public abstract class SurroundingsContract {
    /** The PostgreSQL, MariaDB or MySQL server. Its user must be able to create accounts. */
    protected abstract SqlServer server();

    /**
     * Creates the backend's tables, so that they can be partitioned. It is enough to open and close the backend.
     *
     * @param jdbcUrl leads to an empty schema
     */
    protected abstract void createTables(String jdbcUrl);

    /**
     * Creates the tests to run, usually as anonymous subclasses of contracts. They must open each backend with
     * {@link Surroundings#open}. Each marked method runs on a new object in new surroundings, between the object's
     * methods with {@link BeforeEach} and {@link AfterEach}. JUnit's extensions do not apply. This method must not use
     * the database.
     */
    protected abstract List<Object> tests(Surroundings surroundings);

    @Rule
    final void S1_connectionsMayComeInAnyState_andGoBackAsTheyCame() {
        runIn(CarelessSetUp::new);
    }

    @Rule
    final void S2_manualCommit_serializable_andPgBouncer() {
        runIn(StrictSetUp::new);
    }

    @Rule
    final void S3_callersHoldThePool_andTablesArePartitioned() {
        runIn(account -> new CrowdedSetUp(account, this::createTables));
    }

    private void runIn(Function<SchemaAccount, ConnectionSetUp> setUp) {
        Supplier<Surroundings> fresh = () -> new Surroundings(server(), setUp);
        List<Object> tests = tests(fresh.get());
        assertThat(tests).as("tests").isNotEmpty();
        for (int index = 0; index < tests.size(); index++) {
            List<Method> marked = methods(tests.get(index), InSurroundings.class, TOP_DOWN);
            assertThat(marked)
                    .as("methods with @InSurroundings in %s", tests.get(index).getClass())
                    .isNotEmpty();
            for (Method rule : marked) {
                try (Surroundings surroundings = fresh.get()) {
                    run(tests(surroundings).get(index), rule);
                    surroundings.verify();
                }
            }
        }
    }

    /** Ends a test like a resource, so that a failure of its clean-up does not hide the failure of the test. */
    private record CleanUp(Object test) implements AutoCloseable {
        @Override
        public void close() {
            invoke(test, methods(test, AfterEach.class, BOTTOM_UP));
        }
    }

    private void run(Object test, Method rule) {
        // The stack trace of a failure in another thread, or of a later check, does not name the rule.
        System.out.println("In surroundings on " + server() + ": " + rule.getName());
        try (CleanUp cleanUp = new CleanUp(test)) {
            invoke(cleanUp.test(), methods(test, BeforeEach.class, TOP_DOWN));
            invoke(test, List.of(rule));
        }
    }

    private static List<Method> methods(Object test, Class<? extends Annotation> mark, HierarchyTraversalMode order) {
        return AnnotationSupport.findAnnotatedMethods(test.getClass(), mark, order);
    }

    private static void invoke(Object test, List<Method> methods) {
        methods.forEach(method -> ReflectionSupport.invokeMethod(method, test));
    }
}
