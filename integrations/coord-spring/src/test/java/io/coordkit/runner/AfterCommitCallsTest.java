package io.coordkit.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.CoordkitServers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** In a listener after the commit, {@code send}, {@code once} and a saga's start get a transaction of their own. */
@CoordkitServers
@Tag("extended")
class AfterCommitCallsTest {
    private static final int CALLERS = 50;

    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

    private void callAfterCommit(Shop shop, Runnable first) {
        callAfterCommit(shop, first, saga -> shop.kit.sagas().start(shop.saga, saga, saga));
    }

    /** An abort can still undo a committed try, so its listener must declare the start. */
    private void callAfterCommitOf(Place place, Shop shop) {
        if (place == Place.TCC_STEP) {
            callAfterCommit(shop, () -> {}, saga -> shop.kit.sagas().startIndependently(shop.saga, saga, saga));
        } else {
            callAfterCommit(shop, () -> {});
        }
    }

    /** Spring only logs the failure of a listener. */
    private void callAfterCommit(Shop shop, Runnable first, Consumer<String> start) {
        Cell once = new Cell(shop, Place.ONCE);
        String saga = "saga-" + once.id();
        shop.scripts.put(saga, connection -> {});
        shop.afterCommit(() -> Stream.ofNullable(catchThrowable(() -> {
                    first.run();
                    shop.kit.outbox().send("mail", null, new byte[0]);
                    once.assertFails("no paper", connection -> {
                        throw new IllegalStateException("no paper");
                    });
                    once.assertCommits(1, connection -> {});
                    start.accept(saga);
                    if (shop.stack.hasSpring()) {
                        new JdbcTemplate(shop.source).execute("SELECT 1");
                    }
                }))
                .forEach(failures::add));
    }

    private void assertStored(Shop shop, int count) {
        assertThat(failures).isEmpty();
        assertThat(shop.outside.queryForList("SELECT 1 FROM coordkit_outbox WHERE destination = 'mail'"))
                .hasSize(count);
        assertThat(shop.outside.queryForList("SELECT 1 FROM coordkit_saga WHERE id LIKE 'saga-%'"))
                .hasSize(count);
    }

    @ParameterizedTest
    @EnumSource(names = {"JDBC", "JPA", "JPA_PREPARED", "JTA"})
    void listenerOfEachPlace_storesItsCalls(Stack stack) {
        try (Shop shop = new Shop(stack, stack == Stack.JDBC ? Server.MARIADB : Server.POSTGRESQL)) {
            for (Place place : Place.values()) {
                new Cell(shop, place).assertCommits(1, connection -> callAfterCommitOf(place, shop));
            }
            assertStored(shop, Place.values().length);
        }
    }

    /** Each ended transaction still holds its connection. */
    @ParameterizedTest
    @CsvSource({
        "JDBC, MARIADB, false",
        "JDBC, POSTGRESQL, true",
        "JPA, MARIADB, false",
        "JPA_PREPARED, POSTGRESQL, false",
        "JTA, POSTGRESQL, false"
    })
    void listenersThatHoldThePool_doNotDeadlock(Stack stack, Server server, boolean isWrapped) {
        try (Shop shop = new Shop(
                stack,
                server,
                server.create(),
                "",
                Map.of(),
                pool -> {
                    ((RecordingPool) pool).setMaximumPoolSize(10);
                    return isWrapped ? new DelegatingDataSource(pool) : pool;
                },
                context -> {})) {
            CompletableFuture<Boolean> isCrowded = new CompletableFuture<>();
            List<CompletableFuture<Boolean>> callers = Stream.generate(() ->
                            Cell.async(() -> shop.inCallersTransaction(true, () -> {
                                new JdbcTemplate(shop.source).execute("SELECT 1");
                                callAfterCommit(shop, isCrowded::join);
                            })))
                    .limit(CALLERS)
                    .toList();
            Patiently.await(
                    "a crowded pool",
                    Shop.MAX_WAIT,
                    () -> stack.hasJta()
                            || shop.pool.getHikariPoolMXBean().getThreadsAwaitingConnection() >= CALLERS - 10);
            isCrowded.complete(true);

            assertThat(callers).allSatisfy(caller -> assertThat(caller).succeedsWithin(Duration.ofSeconds(25)));
            assertStored(shop, CALLERS);
        }
    }
}
