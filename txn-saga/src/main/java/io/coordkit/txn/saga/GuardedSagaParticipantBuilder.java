package io.coordkit.txn.saga;

import io.coordkit.BackendUnreachableException;
import io.coordkit.ConfigurationException;
import io.coordkit.config.internal.ParticipantSetting;
import io.coordkit.config.internal.Setting;
import io.coordkit.internal.admission.ShareLimit;
import io.coordkit.internal.admission.SharedPool;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.budget.ConnectionBudget;
import io.coordkit.internal.framework.ApplicationFramework;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.jdbc.internal.SqlExecutor;
import io.coordkit.jdbc.internal.runner.UserCodeRunner;
import io.coordkit.txn.core.internal.participant.BranchTurns;
import io.coordkit.txn.core.internal.participant.GuardedCalls;
import io.coordkit.txn.core.internal.participant.ParticipantEntry;
import io.coordkit.txn.core.internal.participant.ParticipantWorkers;
import java.time.Duration;
import java.util.Optional;
import javax.sql.DataSource;

/**
 * Builds a {@link GuardedSagaParticipant}. By default, the participant has up to 8 threads, and keeps the rows of ended
 * sagas for 8 days. Not thread-safe.
 */
public final class GuardedSagaParticipantBuilder {

    static final Setting<Duration> RETENTION =
            ParticipantSetting.RETENTION.atLeast(Duration.ofMinutes(10)).atMost(ParticipantSetting.MAX_SAGA_RETENTION);

    private final DataSource dataSource;
    private final ParticipantLogic<?, ?> logic;
    private Optional<ShareLimit> threads = Optional.empty();
    private Duration retention = ParticipantSetting.RETENTION.byDefault();
    private Optional<String> schema = Optional.empty();

    GuardedSagaParticipantBuilder(DataSource dataSource, ParticipantLogic<?, ?> logic) {
        this.dataSource = dataSource;
        this.logic = logic;
    }

    /**
     * Sets the schema of the guard's table. By default, the table is where the first connection finds it or would create
     * it.
     *
     * @param newSchema an existing schema, which is a database on MySQL and MariaDB
     */
    public GuardedSagaParticipantBuilder schema(String newSchema) {
        schema = Optional.of(newSchema);
        return this;
    }

    /**
     * Sets how many calls run at the same time. Further calls wait.
     *
     * @param newThreads 1 or greater
     */
    public GuardedSagaParticipantBuilder threads(int newThreads) {
        threads = Optional.of(ShareLimit.exactly(ParticipantSetting.THREADS.check(newThreads)));
        return this;
    }

    /**
     * Sets how long the guard keeps its rows after a saga has reported its end.
     *
     * <p>Once the rows are deleted, the guard cannot recognise a late duplicate. So it starts no work for a call that
     * was sent more than half the retention ago, by default 4 days. The clocks of the services and their databases must
     * differ by less than half the retention. Use the same value in all processes of the participant.
     *
     * @param newRetention 10 minutes to 3,660 days
     */
    public GuardedSagaParticipantBuilder retention(Duration newRetention) {
        retention = RETENTION.check(newRetention);
        return this;
    }

    /**
     * Opens the participant, and connects to its database at once.
     *
     * @throws ConfigurationException if the database is not supported, rejects the table, or could lose acknowledged
     *     commits
     * @throws BackendUnreachableException if the database does not answer
     */
    public GuardedSagaParticipant open() {
        return open(PartContext.alone());
    }

    GuardedSagaParticipant open(PartContext context) {
        ApplicationFramework framework = ApplicationFramework.onClassPath();
        logic.requireSynchronous(framework);
        record Found(Dialect dialect, QualifiedTable table) {}
        SqlClient client = new SqlClient(dataSource, "The participant's database", context);
        Found found = client.start(schema, (session, tables) -> {
            session.dialect().lockWait(session).ifPresent(wait -> GuardedCalls.warnIfLong(wait, client));
            return new Found(
                    session.dialect(), tables.ensure(session, SagaGuardTable.NAME, GuardedSagaParticipant.class));
        });
        UserCodeRunner runner = new UserCodeRunner(client, framework);
        runner.requireUsable();
        runner.reserve();
        SqlExecutor database = runner.executor();
        SagaGuardTable table = new SagaGuardTable(found.dialect(), found.table(), logic.name());
        ConnectionBudget budget = threads.isEmpty() ? database.budget() : ConnectionBudget.NONE;
        ShareLimit limit = threads.orElseGet(() -> ParticipantWorkers.limitOn(budget));
        ParticipantWorkers workers = new ParticipantWorkers(
                () -> new SharedPool(client.threads(), "coordkit-saga-participant", limit), () -> budget, true);
        ParticipantEntry entry = new ParticipantEntry(logic.name(), dataSource, workers);
        SagaGuard guard = new SagaGuard(entry, table, runner, client.hook(), logic, retention);
        SagaGuardPurge purge = new SagaGuardPurge(database, table, retention, client.threads());
        purge.start();
        return new GuardedSagaParticipant(
                logic.name(),
                guard,
                new GuardedCalls(new BranchTurns(found.dialect())),
                new SagaCrashCounts(database, table, client.threads()),
                purge,
                entry,
                database);
    }
}
