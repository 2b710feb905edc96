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

/** The current version finishes the {@link Incidents} that a release has stored. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("compatibility")
class StoredIncidentsTest {
    static final List<Arguments> STORED = Released.databasesSince(4);

    @ParameterizedTest
    @FieldSource("STORED")
    void sagas_keepTheirStopsKeysAndCounts(int release, Database kind) throws Exception {
        try (Incidents incidents = new SagaIncidents(load(release, kind), Stalls.OFF)) {
            incidents.finish();
        }
    }

    @ParameterizedTest
    @FieldSource("STORED")
    void branches_keepTheirStopsKeysAndCounts(int release, Database kind) throws Exception {
        try (Incidents incidents = new BranchIncidents(load(release, kind), Stalls.OFF)) {
            incidents.finish();
        }
    }

    @ParameterizedTest
    @FieldSource("STORED")
    void messages_keepTheirStopsAndCounts(int release, Database kind) throws Exception {
        try (Incidents incidents = new MessageIncidents(load(release, kind), Stalls.OFF)) {
            incidents.finish();
        }
    }

    private static DataSource load(int release, Database kind) throws Exception {
        return SqlDump.load(kind, Released.data(release, kind.prefix() + "-incidents.sql"));
    }
}
