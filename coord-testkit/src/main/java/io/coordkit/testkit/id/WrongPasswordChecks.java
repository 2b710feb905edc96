package io.coordkit.testkit.id;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.UUID;
import java.util.function.Consumer;
import org.opentest4j.TestAbortedException;

/** Checks how ID stores report a wrong password. */
final class WrongPasswordChecks {
    private WrongPasswordChecks() {}

    /**
     * Checks that opening a store with a wrong password throws a {@link ConfigurationException}, and that no message
     * contains the password. If the store does not answer, throws the {@link BackendUnreachableException} unchanged.
     *
     * @param opening opens the store with the given password, or aborts the test
     */
    static void assertReportedOnOpen(Consumer<String> opening) {
        String password = "wrong-" + UUID.randomUUID();
        Throwable refusal = catchThrowable(() -> opening.accept(password));
        if (refusal instanceof TestAbortedException aborted) {
            throw aborted;
        }
        if (refusal instanceof BackendUnreachableException unreachable) {
            throw unreachable;
        }
        assertThat(refusal).isInstanceOf(ConfigurationException.class);
        StringWriter trace = new StringWriter();
        refusal.printStackTrace(new PrintWriter(trace, true));
        assertThat(trace.toString()).doesNotContain(password);
    }
}
