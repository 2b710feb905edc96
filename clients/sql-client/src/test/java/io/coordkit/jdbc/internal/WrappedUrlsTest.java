package io.coordkit.jdbc.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.jdbc.internal.source.DriverLogin;
import io.coordkit.jdbc.internal.source.EmbeddedFiles;
import io.coordkit.jdbc.internal.source.UrlSource;
import io.coordkit.sql.DatabaseKind;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A wrapper around the driver does not hide the kind of the database. */
class WrappedUrlsTest {
    @ParameterizedTest
    @ValueSource(strings = {"jdbc:p6spy:", "jdbc:otel:log4jdbc:", "jdbc:wrap-jdbc:filters=stat:jdbc:"})
    void h2_isRecognized_andKeepsItsWrapper(String wrapper) {
        String file = wrapper + "h2:/data/shop";

        assertThat(UrlSource.existing(file)).isEqualTo(file + ";IFEXISTS=TRUE");
        assertThat(EmbeddedFiles.existing(file, false)).startsWith(file).endsWith(";ACCESS_MODE_DATA=r");
        assertThat(EmbeddedFiles.mayBeOpenHere(file)).isTrue();
        assertThat(Dialect.of(DatabaseKind.H2).mayVanish(wrapper + "h2:mem:ids"))
                .isPresent();
    }

    @Test
    void aWrapperThatHidesItsDriver_causesOneWarning_withoutThePassword() throws SQLException {
        Driver hiding = new org.h2.Driver() {
            @Override
            public @Nullable Connection connect(String url, Properties login) throws SQLException {
                return url.startsWith("jdbc:hiding:") ? super.connect("jdbc:h2:mem:", login) : null;
            }
        };
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        PrintStream before = System.err;
        DriverManager.registerDriver(hiding);
        System.setErr(new PrintStream(log, true, UTF_8));
        try {
            for (String url : List.of("jdbc:hiding://db/shop?password=s3cret", "jdbc:h2:mem:")) {
                UrlSource source = new UrlSource(url, DriverLogin.NONE, Duration.ofSeconds(5), Duration.ofSeconds(5));
                source.getConnection().close();
                source.getConnection().close();
            }
        } finally {
            System.setErr(before);
            DriverManager.deregisterDriver(hiding);
        }

        assertThat(log.toString(UTF_8))
                .containsOnlyOnce("does not know the driver")
                .doesNotContain("s3cret");
    }
}
