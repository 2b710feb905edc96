package io.coordkit.fresh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.coordkit.fresh.Scenarios.Scenario;
import io.coordkit.fresh.Store.Api;
import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.testkit.server.SqlServer;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.springframework.transaction.annotation.Isolation;

/** Locks inside transactions lose no update on one database. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class FreshReadsContract {
    private String url;
    private Store store;

    abstract SqlServer server();

    @BeforeAll
    void start() {
        url = server().createDatabase("fresh_" + UUID.randomUUID().toString().substring(0, 8));
        store = new Store(url);
    }

    @AfterAll
    void stop() {
        store.close();
    }

    private boolean isPostgreSql() {
        return server() instanceof PostgreSqlServer;
    }

    @Nested
    class Snapshots extends SnapshotCases {
        Snapshots() {
            super(store, url, isPostgreSql());
        }
    }

    @Nested
    class Caches extends CacheCases {
        Caches() {
            super(FreshReadsContract.this.store, isPostgreSql());
        }
    }

    @Nested
    class Reloads extends ReloadCases {
        Reloads() {
            super(FreshReadsContract.this.store, isPostgreSql());
        }
    }

    @TestFactory
    Stream<DynamicTest> confirmedCalls_areAllInTheData() {
        Map<String, Data> libraries = Map.of(
                "JdbcTemplate", new Data.WithJdbc(store.jdbc),
                "JPA", new Data.WithJpa(store.entities),
                "MyBatis", store.myBatis.getMapper(Data.WithMyBatis.class));
        Isolation withGapLocks = isPostgreSql() ? Isolation.SERIALIZABLE : Isolation.DEFAULT;
        return Stream.of(Api.values())
                .flatMap(api -> libraries.entrySet().stream()
                        .flatMap(library -> new Scenarios(store, library.getValue(), withGapLocks)
                                .all()
                                .map(scenario -> {
                                    String name = scenario.name() + ", " + library.getKey() + ", " + api;
                                    return dynamicTest(name, () -> run(name, scenario, library.getValue(), api));
                                })));
    }

    private void run(String name, Scenario scenario, Data db, Api api) {
        store.reset();
        Phaser together = new Phaser(Caller.COUNT);
        List<String> failures = new CopyOnWriteArrayList<>();
        List<CompletableFuture<Void>> calls = IntStream.range(0, Caller.COUNT)
                .mapToObj(own -> CompletableFuture.runAsync(
                        () -> {
                            try {
                                scenario.call().accept(new Caller(own, store, db, api, together));
                            } catch (RuntimeException e) {
                                failures.add(textOf(e));
                            } finally {
                                together.arriveAndDeregister();
                            }
                        },
                        Thread.ofPlatform().daemon()::start))
                .toList();
        calls.forEach(call -> call.orTimeout(1, TimeUnit.MINUTES).join());

        // PostgreSQL has READ COMMITTED by default, so it rejects nothing.
        boolean mayReject = scenario.mayBeRejected() && !isPostgreSql();
        assertThat(failures).as(name).allMatch(text -> mayReject && text.contains("READ_COMMITTED"));
        assertThat(scenario.effects().getAsInt()).as(name).isEqualTo(Caller.COUNT - failures.size());
    }

    static String textOf(@Nullable Throwable failure) {
        return failure == null ? "" : failure + " " + textOf(failure.getCause());
    }
}
