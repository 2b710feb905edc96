package io.coordkit.benchmarks;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.tcc.TccSteps;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The process that {@link IdleTable} watches. It uses each component of Coordkit once, and then does nothing. */
final class IdleApplication {
    static final String THREADS = "threads";
    static final String BORROWED = "borrowed";
    static final String CPU_MILLIS = "cpu";

    private static final Duration WAIT = Duration.ofMinutes(1);

    private IdleApplication() {}

    /** Takes the database's URL, and the number of participants, sagas and destinations. With 0, it opens only a pool. */
    public static void main(String[] args) throws Exception {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(args[0]);
            pool.getConnection().close();
            int size = Integer.parseInt(args[1]);
            if (size > 0) {
                openAndUse(pool, size);
            }
            Child.serve(request -> Long.toString(
                    switch (request) {
                        case THREADS -> ManagementFactory.getThreadMXBean().getThreadCount();
                        case BORROWED -> pool.getHikariPoolMXBean().getActiveConnections();
                        case CPU_MILLIS ->
                            ProcessHandle.current()
                                    .info()
                                    .totalCpuDuration()
                                    .orElseThrow()
                                    .toMillis();
                        default -> throw new IllegalArgumentException(request);
                    }));
        }
    }

    private static void openAndUse(HikariDataSource pool, int size) throws Exception {
        CoordkitSetup setup = Coordkit.on(pool).set("coordkit.two-phase.databases.own.jdbc-url", pool.getJdbcUrl());
        TccSteps<String, Void> steps =
                TccSteps.of((step, request) -> null, (step, request, none) -> {}, (step, request, none) -> {});
        List<Rounds.Work> uses = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            String name = "part-" + i;
            ParticipantType<String, Void> participant = ParticipantType.of(name, Codec.text());
            Saga<String> saga =
                    Saga.named(name, 1, Codec.text()).pivot(SagaStep.<String>local("only", (step, input) -> {}));
            setup.participant(participant, steps).saga(saga).destination(name, message -> {});
            uses.add(() -> {
                Coordkit kit = setup.kit();
                var _ = kit.tcc().begin(name).run(tx -> tx.enlist(participant, name));
                kit.sagas().start(saga, name, name);
                kit.outbox().inTransaction(connection -> kit.outbox().send(connection, name, null, Codec.text(), name));
            });
        }
        Coordkit kit = setup.open();
        for (Rounds.Work use : uses) {
            use.once();
        }
        kit.locks().mutex("order-" + kit.ids("order").next()).acquire(WAIT).close();
        var _ = kit.twoPhase().begin("two-phase").run(tx -> tx.connection("own").getCatalog());
        kit.awaitIdle(WAIT);
    }
}
