package io.coordkit.runner;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.testkit.server.CoordkitServers;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** On a pool without a wrapper, the progress of a saga is part of the commit that the transaction manager calls. */
@CoordkitServers
@Tag("extended")
class OvertakenStepTest {
    @ParameterizedTest
    @EnumSource(names = {"JDBC", "JPA"})
    void overtakenStep_isRolledBack_andItsListenersLearnThat(Stack stack) {
        assertThat(endsAfter(stack, shop -> shop.outside.update("UPDATE coordkit_saga SET epoch = epoch + 1")))
                .containsExactly(
                        TransactionSynchronization.STATUS_ROLLED_BACK, TransactionSynchronization.STATUS_COMMITTED);
    }

    /** A listener that heard of a rollback could delete a file that the committed step needs. */
    @ParameterizedTest
    @EnumSource(names = {"JDBC", "JPA"})
    void connectionThatIsLostInTheCommit_isNoRollbackForListeners(Stack stack) {
        assertThat(endsAfter(stack, shop -> shop.outside.execute("""
                        CREATE SEQUENCE commits;
                        CREATE FUNCTION cut() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN
                          IF nextval(''commits'') = 1 THEN PERFORM pg_terminate_backend(pg_backend_pid()), pg_sleep(60); END IF;
                          RETURN NULL;
                        END';
                        CREATE CONSTRAINT TRIGGER cut AFTER UPDATE ON coordkit_saga INITIALLY DEFERRED
                          FOR EACH ROW EXECUTE FUNCTION cut()""")))
                .containsExactly(
                        TransactionSynchronization.STATUS_UNKNOWN, TransactionSynchronization.STATUS_COMMITTED);
    }

    /** Returns what the listeners of a step learn, if this happens during its first attempt. */
    private static List<Integer> endsAfter(Stack stack, Consumer<Shop> fault) {
        String url = Server.POSTGRESQL.create();
        List<Integer> ends = new CopyOnWriteArrayList<>();
        AtomicBoolean isFirst = new AtomicBoolean(true);
        try (HikariDataSource bare = new HikariDataSource()) {
            bare.setJdbcUrl(url);
            bare.setMinimumIdle(1);
            Map<String, String> settings =
                    Map.of("coordkit.sagas.poll-interval", "100ms", "coordkit.sagas.max-attempts", "2");
            try (Shop shop = new Shop(stack, Server.POSTGRESQL, url, "", settings, pool -> bare, context -> {})) {
                new Cell(shop, Place.LOCAL_STEP).assertCommits(1, connection -> {
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCompletion(int status) {
                            ends.add(status);
                        }
                    });
                    if (isFirst.getAndSet(false)) {
                        fault.accept(shop);
                    }
                });
            }
        }

        return ends;
    }
}
