package io.coordkit.jdbc.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.sql.Dialect;
import io.coordkit.sql.DatabaseKind;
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
}
