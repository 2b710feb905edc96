package io.coordkit.txn.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.TxnException;
import java.io.IOException;
import java.net.ConnectException;
import java.sql.BatchUpdateException;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class FailureTextTest {
    private final SQLException refusal = new SQLException("ERROR: too few\n  Detail: Failing row contains (Ayse).");

    @Test
    void messageOfTheDatabase_losesWrappersStatementsAndRows() {
        Throwable batch = new BatchUpdateException("INSERT ('Ayse') was aborted: ERROR: too few", new int[0], refusal);
        Throwable library = new IllegalStateException(batch + " [statement:\"INSERT\"]", batch);

        assertThat(FailureText.of(new CompletionException(new CallFailedException("CONFIRM failed", library))))
                .isEqualTo("ERROR: too few");
        assertThat(FailureText.of(new ParticipantBusyException("CONFIRM failed: " + library, library)))
                .isEqualTo("ERROR: too few");
        assertThat(FailureText.of(new SQLException("Too few; SQL statement:\nINSERT ('Ayse')")))
                .isEqualTo("Too few");
        assertThat(FailureText.of(new SQLException("Duplicate entry 'Ayse' for key 'PRIMARY'")))
                .isEqualTo("Duplicate entry for key 'PRIMARY'");
    }

    @Test
    void wordsOfTheApplication_followTheCause() {
        assertThat(FailureText.of(new IllegalStateException("not shipped", refusal)))
                .isEqualTo("ERROR: too few, which caused: not shipped (IllegalStateException)");
        assertThat(FailureText.of(new NullPointerException())).isEqualTo("java.lang.NullPointerException");
    }

    @Test
    void ourAdvice_stays() {
        Throwable timeout = new SQLTimeoutException("No answer. Raise the limit", new SQLException("cancelled"));
        assertThat(FailureText.of(new IllegalStateException("SQL [UPDATE]; " + timeout.getMessage(), timeout)))
                .isEqualTo("No answer. Raise the limit");
        assertThat(FailureText.of(new TxnException("No connection. Check the URL", new ConnectException())))
                .isEqualTo("No connection. Check the URL");
        assertThat(FailureText.of(new TxnException("ERROR: too few. Add a pool", refusal)))
                .isEqualTo("ERROR: too few. Add a pool");
    }

    @Test
    void passwords_areHidden() {
        Throwable failure = new IOException("refused by db://app:hush@host");

        assertThat(FailureText.of(failure)).isEqualTo("refused by db://***@host (IOException)");
        assertThat(FailureText.of(new CallFailedException("CONFIRM failed", failure)))
                .isEqualTo("refused by db://***@host (IOException)");
    }

    @Test
    void causesInACircle_end() {
        Throwable first = new IOException("first");
        first.initCause(new IOException("second", first));

        assertThat(FailureText.of(first)).contains("first", "second");
    }
}
