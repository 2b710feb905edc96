package io.coordkit.servers;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.WorkerLease;
import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.sql.SqlRangeAllocator;
import io.coordkit.id.sql.SqlRangeOptions;
import io.coordkit.id.sql.SqlRangeTable;
import io.coordkit.id.sql.SqlWorkerLeases;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.sql.SqlLocks;
import io.coordkit.outbox.Outbox;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.saga.Sagas;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.outbox.SqlOutbox;
import io.coordkit.txn.saga.SqlSagas;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.TccSteps;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;

/** The components that send SQL through a pool, each with its usual work. */
enum Part {
    LOCKS {
        @Override
        void check(DataSource pool, int rounds) throws Exception {
            try (LockClient locks = SqlLocks.using(pool)) {
                inParallel(rounds, name -> locks.mutex(name).acquire(WAIT).close());
            }
            awaitRows(pool, "coordkit_lock WHERE holder <> ''", 0);
        }
    },
    RANGES {
        @Override
        void check(DataSource pool, int rounds) throws Exception {
            for (SqlRangeTable table : SqlRangeTable.values()) {
                try (RangeAllocator ranges = SqlRangeAllocator.using(pool, SqlRangeOptions.DEFAULTS.withTable(table))) {
                    inParallel(rounds, any -> {
                        long end = ranges.allocate("order").to();
                        assertThat(ranges.allocate("order").from())
                                .as("%s", table)
                                .isGreaterThanOrEqualTo(end);
                    });
                }
            }
        }
    },
    WORKERS {
        @Override
        void check(DataSource pool, int rounds) throws Exception {
            try (WorkerLeaseSource source = SqlWorkerLeases.using(pool)) {
                inParallel(rounds, tag -> {
                    WorkerLease lease = source.acquire(tag, 4, WAIT);
                    lease.renew();
                    lease.release(Instant.EPOCH);
                });
            }
        }
    },
    TCC {
        @Override
        void check(DataSource pool, int rounds) throws Exception {
            createEffects(pool);
            try (GuardedParticipant stock = openStock(pool);
                    Coordkit kit = openTcc(pool, stock)) {
                inParallel(
                        rounds,
                        id -> kit.tcc()
                                .begin(id)
                                .timeout(WAIT)
                                .run(
                                        tx -> tx.enlist(STOCK, id),
                                        (connection, branch) -> addEffect(connection, "order " + id))
                                .orElseThrow());
                awaitRows(pool, "effects WHERE effect LIKE 'confirm%'", rounds);
            }
            awaitRows(pool, "effects", 3L * rounds);
        }
    },
    SAGAS {
        @Override
        void check(DataSource pool, int rounds) throws Exception {
            createEffects(pool);
            Saga<String> saga = Saga.named("checkout", 1, Codec.text())
                    .then(SagaStep.<String>local("take", (step, id) -> addEffect(step.connection(), "take " + id)))
                    .then(SagaStep.<String>local("ship", (step, id) -> addEffect(step.connection(), "ship " + id)));
            try (Sagas sagas = SqlSagas.builder(pool).open()) {
                sagas.register(saga);
                inParallel(rounds, id -> sagas.start(saga, id, id).await(WAIT));
            }
            awaitRows(pool, "effects", 2L * rounds);
        }
    },
    MESSAGES {
        @Override
        void check(DataSource pool, int rounds) throws Exception {
            List<String> sent = new ArrayList<>();
            Set<String> arrived = Collections.synchronizedSet(new LinkedHashSet<>());
            try (Outbox outbox = SqlOutbox.builder(pool)
                    .inboxRetention(Duration.ofSeconds(1))
                    .open()) {
                for (int n = 0; n < rounds; n++) {
                    String text = "mail " + n;
                    sent.add(text);
                    outbox.inbox("orders")
                            .once(text, connection -> outbox.send(connection, "mail", "ann", Codec.text(), text));
                }
                outbox.deliverTo("mail", message -> arrived.add(message.read(Codec.text())));
                awaitRows(pool, "coordkit_outbox", 0);
                awaitRows(pool, "coordkit_inbox", 0);
            }
            assertThat(arrived).containsExactlyElementsOf(sent);
        }
    };

    static final Duration WAIT = Duration.ofMinutes(1);
    static final ParticipantType<String, Void> STOCK = ParticipantType.of("stock", Codec.text());

    /** Opens the component on an empty database, repeats its work, and checks the result. */
    abstract void check(DataSource pool, int rounds) throws Exception;

    static GuardedParticipant openStock(DataSource pool) {
        TccSteps<String, Void> steps = TccSteps.of(
                (step, id) -> addEffect(step.connection(), "try " + id),
                (step, id, none) -> addEffect(step.connection(), "confirm " + id),
                (step, id, none) -> addEffect(step.connection(), "cancel " + id));
        return GuardedParticipant.on(pool, STOCK, steps).asksNobody().open();
    }

    static Coordkit openTcc(DataSource pool, GuardedParticipant stock) {
        Map<String, String> settings =
                Map.of("coordkit.tcc.log", "app:database", "coordkit.tcc.participants.stock", "app:stock");
        return Coordkit.open(CoordkitConfig.fromMap(settings).withClients(Map.of("database", pool, "stock", stock)));
    }

    interface Round {
        void run(String name) throws Exception;
    }

    static void inParallel(int rounds, Round round) throws Exception {
        List<Callable<Boolean>> all = IntStream.range(0, rounds)
                .<Callable<Boolean>>mapToObj(n -> () -> {
                    round.run("round-" + n);
                    return true;
                })
                .toList();
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            for (Future<Boolean> each : threads.invokeAll(all)) {
                each.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /** The table accepts an effect twice, so that a count shows a second one. */
    static void createEffects(DataSource pool) {
        new JdbcTemplate(pool).execute("CREATE TABLE effects (id VARCHAR(40) PRIMARY KEY, effect VARCHAR(40))");
    }

    static @Nullable Void addEffect(Connection connection, String effect) throws SQLException {
        Sql.execute(connection, "INSERT INTO effects VALUES ('" + UUID.randomUUID() + "', '" + effect + "')");
        return null;
    }

    static void awaitRows(DataSource pool, String rows, long expected) {
        Patiently.await(expected + " rows in " + rows, WAIT, () -> Sql.count(pool, rows) == expected);
    }
}
