package io.coordkit.compatibility;

import io.coordkit.product.fixtures.Database;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

/** The current version finishes the {@link WaitingSagas} and {@link WaitingMessages} that a release has stored. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("compatibility")
class StoredWaitsTest {
    static final List<Arguments> STORED = Released.databasesSince(5);

    @ParameterizedTest
    @FieldSource("STORED")
    void sagas_keepTheirWaitsAndSignals(int release, Database kind) throws Exception {
        new WaitingSagas(load(release, kind)).finish();
    }

    @ParameterizedTest
    @FieldSource("STORED")
    void messages_keepTheirHeaders(int release, Database kind) throws Exception {
        WaitingMessages.finish(load(release, kind));
    }

    private static DataSource load(int release, Database kind) throws Exception {
        return SqlDump.load(kind, Released.data(release, kind.prefix() + "-waits.sql"));
    }
}
