package io.coordkit.compatibility;

import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The current version finishes the {@link Incidents} that the fourth release has stored. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class StoredIncidentsTest {
    @ParameterizedTest
    @EnumSource
    void sagas_keepTheirStopsKeysAndCounts(Database kind) throws Exception {
        try (Incidents incidents = new SagaIncidents(load(kind), Stalls.OFF)) {
            incidents.finish();
        }
    }

    @ParameterizedTest
    @EnumSource
    void branches_keepTheirStopsKeysAndCounts(Database kind) throws Exception {
        try (Incidents incidents = new BranchIncidents(load(kind), Stalls.OFF)) {
            incidents.finish();
        }
    }

    @ParameterizedTest
    @EnumSource
    void messages_keepTheirStopsAndCounts(Database kind) throws Exception {
        try (Incidents incidents = new MessageIncidents(load(kind), Stalls.OFF)) {
            incidents.finish();
        }
    }

    private static DataSource load(Database kind) throws Exception {
        return SqlDump.load(kind, Released.data(Released.FOURTH, kind.prefix() + "-incidents.sql"));
    }
}
