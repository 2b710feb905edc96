package io.coordkit.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.CoordException;
import io.coordkit.id.sql.SqlRangeAllocator;
import io.coordkit.id.sql.SqlRangeOptions;
import io.coordkit.id.sql.SqlWorkerLeases;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.testkit.server.FreePort;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.sql.SQLException;
import java.util.Properties;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Passwords in URLs never appear in messages, whatever the driver throws. */
class SecretsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    No suitable driver found for jdbc:x://db/shop?user=app&password=ge'h eim&a=b | No suitable driver found for jdbc:x://db/shop?user=app&password=***
                    Refused jdbc:h2:/data/shop;USER=sa;PASSWORD=file user;CIPHER=AES | Refused jdbc:h2:/data/shop;USER=sa;PASSWORD=***
                    near '//app:geheim@db/shop' | near '//***@db/shop'
                    redis://:ge@heim@db:6379 is down | redis://***@db:6379 is down
                    at address=(host=db)(password=geheim) | at address=(host=db)(password=***
                    trustCertificateKeyStorePassword=geheim | trustCertificateKeyStorePassword=***
                    https://a/b?api_key=geheim&x=1&access_token=geheim failed | https://a/b?api_key=***&x=1&access_token=*** failed
                    https://a/b?sig=geheim&X-Amz-Signature=geheim&apiKey=geheim | https://a/b?sig=***&X-Amz-Signature=***&apiKey=***
                    lock key=a, token=7, ?allowPublicKeyRetrieval=true | lock key=a, token=7, ?allowPublicKeyRetrieval=true
                    Access denied for user 'app'@'10.0.0.7' (using password: YES) | Access denied for user 'app'@'10.0.0.7' (using password: YES)
                    """)
    void secrets_areHidden_andNothingElse(String text, String hidden) {
        assertThat(SecretMasking.hide(text)).isEqualTo(hidden);
    }

    @Test
    void failureWithoutSecrets_isReturnedUnchanged_andACopyKeepsTheOtherTexts() {
        SQLException clean = new SQLException("Deadlock found", "40001", 1213, new IllegalStateException("a=b"));
        assertThat(SecretMasking.hide(clean)).isSameAs(clean);

        SQLException next = new SQLException("jdbc:x?password=geheim", "40001", 1213);
        clean.setNextException(next);
        next.initCause(clean); // circular, as with some drivers
        Throwable copy = SecretMasking.hide(new IllegalStateException("x", clean));
        assertThat(trace(copy)).doesNotContain("geheim").contains("Deadlock found", "IllegalStateException: x");
        assertThat(SqlErrors.isContention(copy)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "jdbc:absent://127.0.0.1:%d/shop?user=app&password=geheim",
                "jdbc:mysql://127.0.0.1:%d/shop?user=app&password=geheim&connectTimeout=x",
                "jdbc:mysql://127.0.0.1:%d/shop?user=app&password=geheim",
                "jdbc:mysql://app:geheim@127.0.0.1:%d/shop",
                "jdbc:mysql://app:geheim@127.0.0.1:%dx/shop",
                "jdbc:mysql://address=(host=127.0.0.1)(port=%d)(user=app)(password=geheim)/shop",
                "jdbc:mysql://address=(host=127.0.0.1)(port=%d)(user=app)(password=geheim/shop",
                "jdbc:postgresql://127.0.0.1:%d/shop?user=app&password=geheim",
                "jdbc:postgresql://127.0.0.1:%dx/shop?user=app&password=geheim",
                "jdbc:h2:mem:%d;NO_SUCH=1;PASSWORD=geheim",
                "jdbc:h2:tcp://127.0.0.1:%d/shop;IFEXISTS=TRUE;PASSWORD=geheim",
                "jdbc:h2:relative%d;PASSWORD=geheim"
            })
    void failedOpening_revealsNoPassword(String form) {
        String url = form.formatted(FreePort.find());

        assertRevealsNoPassword(() -> SqlRangeAllocator.connect(url, new Properties(), SqlRangeOptions.DEFAULTS));
        assertRevealsNoPassword(() -> SqlWorkerLeases.connect(url, new Properties()));
    }

    private static void assertRevealsNoPassword(ThrowingCallable opening) {
        assertThatThrownBy(opening)
                .isInstanceOf(CoordException.class)
                .satisfies(failure -> assertThat(trace(failure)).doesNotContain("geheim"));
    }

    private static String trace(Throwable failure) {
        StringWriter text = new StringWriter();
        failure.printStackTrace(new PrintWriter(text, true));
        return text.toString();
    }
}
