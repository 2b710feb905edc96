package io.coordkit.compatibility;

import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The current version finishes each {@link Backlog} that a killed process of the third release left behind. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class StoredBacklogsTest {
    @ParameterizedTest
    @EnumSource
    void sagas_end_andEachStepTakesEffectOnce(Database kind) throws Exception {
        try (Backlog sagas = new SagaBacklog(load(kind), Stalls.OFF)) {
            sagas.finish();
        }
    }

    @ParameterizedTest
    @EnumSource
    void messages_arriveInOrder_andTheInboxKnowsItsIds(Database kind) throws Exception {
        try (Backlog messages = new MessageBacklog(load(kind), Stalls.OFF)) {
            messages.finish();
        }
    }

    @ParameterizedTest
    @EnumSource
    void branches_end_withTheirResultsAndIdempotencyKeys(Database kind) throws Exception {
        try (Backlog branches = new BranchBacklog(load(kind), Stalls.OFF)) {
            branches.finish();
        }
    }

    private static DataSource load(Database kind) throws Exception {
        return SqlDump.load(kind, Released.data(Released.THIRD, kind.prefix() + "-backlogs.sql"));
    }
}
