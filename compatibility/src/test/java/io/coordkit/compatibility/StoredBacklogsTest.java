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

/** The current version finishes each {@link Backlog} that a killed process of a release left behind. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("compatibility")
class StoredBacklogsTest {
    static final List<Arguments> STORED = Released.databasesSince(3);

    @ParameterizedTest
    @FieldSource("STORED")
    void sagas_end_andEachStepTakesEffectOnce(int release, Database kind) throws Exception {
        try (Backlog sagas = new SagaBacklog(load(release, kind), Stalls.OFF)) {
            sagas.finish();
        }
    }

    @ParameterizedTest
    @FieldSource("STORED")
    void messages_arriveInOrder_andTheInboxKnowsItsIds(int release, Database kind) throws Exception {
        try (Backlog messages = new MessageBacklog(load(release, kind), Stalls.OFF)) {
            messages.finish();
        }
    }

    @ParameterizedTest
    @FieldSource("STORED")
    void branches_end_withTheirResultsAndIdempotencyKeys(int release, Database kind) throws Exception {
        try (Backlog branches = new BranchBacklog(load(release, kind), Stalls.OFF)) {
            branches.finish();
        }
    }

    private static DataSource load(int release, Database kind) throws Exception {
        return SqlDump.loadForParticipants(kind, Released.data(release, kind.prefix() + "-backlogs.sql"));
    }
}
