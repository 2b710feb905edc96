package io.coordkit.runner;

import static io.coordkit.runner.JtaApplication.REGISTRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.server.CoordkitServers;
import jakarta.persistence.OptimisticLockException;
import jakarta.transaction.Synchronization;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** Each {@link Place} handles a JTA commit that fails. {@code JtaTest} in {@code coord-jta} tests this for once. */
@CoordkitServers
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("one-boot")
@Tag("extended")
class JtaCommitsTest {
    private Shop shop;

    @BeforeAll
    void open() {
        shop = new Shop(Stack.JTA, Server.POSTGRESQL);
    }

    @AfterAll
    void close() {
        shop.close();
    }

    @ParameterizedTest
    @EnumSource(names = "ONCE", mode = EnumSource.Mode.EXCLUDE)
    void failedCommit_isReported(Place place) {
        shop.outside.execute("CREATE TABLE IF NOT EXISTS seat (n INT UNIQUE DEFERRABLE INITIALLY DEFERRED)");

        new Cell(shop, place)
                .assertFails("seat_n_key", connection -> shop.execute(connection, "INSERT INTO seat VALUES (1), (1)"));
    }

    /** PostgreSQL would answer the commit with a silent rollback. */
    @ParameterizedTest
    @EnumSource(names = "ONCE", mode = EnumSource.Mode.EXCLUDE)
    void errorThatTheLastListenerCatches_isNoSuccess(Place place) {
        new Cell(shop, place)
                .assertFails(
                        "transaction is aborted",
                        connection -> REGISTRY.registerInterposedSynchronization(new Synchronization() {
                            @Override
                            public void beforeCompletion() {
                                assertThatThrownBy(() -> new JdbcTemplate(shop.source).execute("SELECT 1 / 0"));
                            }

                            @Override
                            public void afterCompletion(int status) {}
                        }));
    }

    @ParameterizedTest
    @EnumSource(names = "ONCE", mode = EnumSource.Mode.EXCLUDE)
    void conflictOfEntities_atTheCommit_isRepeated(Place place) {
        AtomicInteger runs = new AtomicInteger();

        new Cell(shop, place)
                .assertCommits(
                        1,
                        connection -> JtaApplication.listen(
                                () -> {
                                    if (runs.incrementAndGet() == 1) {
                                        throw new OptimisticLockException();
                                    }
                                },
                                () -> {}));

        assertThat(runs).hasValue(2);
    }
}
