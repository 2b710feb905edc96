package io.coordkit.jdbc.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Which connection the application's code gets, on a real pool. {@link TenantApplication} explains the columns.
 *
 * <p>A <i>prepared</i> connection has the caller's tenant, and a <i>plain</i> one has none. On a blocked pool, a plain
 * connection can only be the reserved one. <i>Joined</i> is the connection of the wrapper's open transaction.
 */
@Tag("slow")
@Tag("extended")
@Execution(ExecutionMode.CONCURRENT)
class ConnectionChoiceTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', useHeadersInDisplayName = true, textBlock = """
            code       | source  | pool    | further facts                    | connection
            step       | bare    | idle    | -                                | plain
            step       | bare    | blocked | -                                | plain
            step       | bare    | blocked | hook                             | plain
            step       | wrapped | idle    | -                                | plain
            step       | wrapped | blocked | -                                | plain
            step       | wrapped | idle    | hook                             | prepared
            step       | wrapped | busy    | hook                             | prepared
            step       | sharing | idle    | -                                | plain
            once       | bare    | idle    | -                                | plain
            once       | wrapped | busy    | -                                | prepared
            once       | sharing | idle    | -                                | joined
            own writes | bare    | idle    | -                                | plain
            own writes | bare    | blocked | hook                             | plain
            own writes | wrapped | idle    | -                                | prepared
            own writes | wrapped | blocked | -                                | prepared
            own writes | wrapped | blocked | hook                             | prepared
            own writes | wrapped | crowded | -                                | none
            own writes | wrapped | idle    | no auto-commit, starter          | prepared
            own writes | wrapped | idle    | no auto-commit                   | prepared
            own writes | wrapped | blocked | no auto-commit, hook             | prepared
            own writes | sharing | idle    | -                                | refused
            own writes | sharing | idle    | starter                          | refused
            step       | bare    | idle    | manager                          | of the manager
            step       | bare    | blocked | manager                          | plain
            step       | bare    | busy    | manager, entities                | of the manager
            step       | bare    | busy    | manager, hook                    | of the manager
            own writes | wrapped | idle    | starter, manager                 | of the manager
            own writes | wrapped | blocked | starter, manager                 | of the manager
            own writes | bare    | blocked | starter, manager                 | of the manager
            own writes | bare    | crowded | starter, manager                 | none
            own writes | sharing | idle    | starter, manager                 | refused
            """)
    void code_getsItsConnection(String code, String source, String pool, String facts, String connection)
            throws Exception {
        List<String> situation =
                List.of(String.join(", ", code, source, pool, facts).split(", "));
        try (TenantApplication application = new TenantApplication(situation)) {
            assertThat(application.connectionOfCode()).isEqualTo(connection);
        }
    }
}
