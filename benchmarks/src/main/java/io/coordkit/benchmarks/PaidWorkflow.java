package io.coordkit.benchmarks;

import dev.dbos.transact.DBOS;
import dev.dbos.transact.DBOSClient;
import dev.dbos.transact.StartWorkflowOptions;
import dev.dbos.transact.config.DBOSConfig;
import dev.dbos.transact.txstep.JdbcStepFactory;
import dev.dbos.transact.workflow.Workflow;
import dev.dbos.transact.workflow.WorkflowHandle;
import io.coordkit.testkit.Patiently;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import javax.sql.DataSource;

/** The {@link PaidSaga} as a workflow of DBOS Transact, with {@code recv} and a transactional step. Thread-safe. */
final class PaidWorkflow implements SignalTable.Receiver, AutoCloseable {
    private static final String TOPIC = "paid";

    private final DBOS dbos;
    private final DBOSClient client;
    private final Checkouts checkouts;
    private final Set<String> receiving = ConcurrentHashMap.newKeySet();
    private final Map<String, WorkflowHandle<Void, SQLException>> handles = new ConcurrentHashMap<>();

    /** Public, because DBOS calls it by reflection. */
    public interface Checkouts {
        void checkout(String id) throws SQLException;
    }

    /** Public, because DBOS calls it by reflection. */
    public record Steps(DBOS dbos, JdbcStepFactory steps, Consumer<String> atReceive, Consumer<String> atNextStep)
            implements Checkouts {
        @Override
        @Workflow
        public void checkout(String id) throws SQLException {
            atReceive.accept(id);
            if (dbos.recv(TOPIC, PaidSaga.TIMEOUT).isPresent()) {
                steps.txStep(
                        connection -> {
                            atNextStep.accept(id);
                            Bank.update(connection, Bank.CREDIT, Bank.anyAccount());
                        },
                        "credit");
            }
        }
    }

    /**
     * @param ofClient the pool of {@link #sendByClient}
     * @param atNextStep gets the workflow's ID when the step after the message begins
     */
    PaidWorkflow(DataSource pool, DataSource ofClient, Consumer<String> atNextStep) {
        this.dbos = new DBOS(DBOSConfig.defaults("bank").withAppVersion("1").withDataSource(pool));
        this.checkouts = dbos.registerProxy(
                Checkouts.class, new Steps(dbos, new JdbcStepFactory(dbos, pool), receiving::add, atNextStep));
        dbos.launch();
        this.client = new DBOSClient(ofClient);
    }

    @Override
    public void start(String id) {
        handles.put(id, dbos.startWorkflow(() -> checkouts.checkout(id), new StartWorkflowOptions(id)));
    }

    @Override
    public void awaitWaiting(String id) {
        Patiently.await("the wait of workflow " + id, Duration.ofMinutes(1), () -> receiving.remove(id));
    }

    void send(String id) {
        dbos.send(id, PaidSaga.PAYMENT, TOPIC);
    }

    /** Sends as a process does that runs no workflows. */
    void sendByClient(String id) {
        client.send(id, PaidSaga.PAYMENT, TOPIC, null);
    }

    @Override
    public void awaitEnd(String id) throws SQLException {
        Objects.requireNonNull(handles.remove(id)).getResult();
    }

    @Override
    public void close() {
        client.close();
        dbos.close();
    }
}
