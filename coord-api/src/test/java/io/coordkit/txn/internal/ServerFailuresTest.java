package io.coordkit.txn.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import org.junit.jupiter.api.Test;

class ServerFailuresTest {
    private static void assertNamed(Throwable thrown, String cause) {
        assertThat(ServerFailures.forCaller("participant", new CallFailedException("A call failed", thrown)))
                .isEqualTo("The participant failed with " + cause + "; its service has logged the cause");
        assertThat(ServerFailures.causeOfCall(thrown)).as("of a local call").isEqualTo(cause);
        assertThat(ServerFailures.causeOfCall(
                        new IOException("500: " + ServerFailures.forCaller("participant", thrown))))
                .as("of a remote call")
                .isEqualTo(cause);
    }

    @Test
    void sqlState_winsOverTheRootCause() {
        assertNamed(
                new IllegalStateException(
                        new SQLTransientConnectionException("Ayse", "08006", new IOException("Ayse"))),
                "SQLTransientConnectionException, SQL state 08006");
    }

    @Test
    void textInPlaceOfASqlState_isNotSent() {
        assertNamed(new SQLException("23505", "Ayse exists"), "SQLException");
        assertNamed(new SQLException("Ayse exists"), "SQLException");
    }

    @Test
    void rootCause_keepsItsClass_whenItsPasswordIsHidden() {
        assertNamed(new IllegalStateException(new IOException("db://app:hush@host")), "IOException");
    }
}
