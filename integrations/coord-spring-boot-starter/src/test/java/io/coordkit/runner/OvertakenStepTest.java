package io.coordkit.runner;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.testkit.server.CoordkitServers;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** On a pool without a wrapper, the progress of a saga is part of the commit that the transaction manager calls. */
@CoordkitServers
class OvertakenStepTest {
    @ParameterizedTest
    @EnumSource(names = {"JDBC", "JPA"})
    void overtakenStep_isRolledBack_andItsListenersLearnThat(Stack stack) {
        String url = Server.POSTGRESQL.create();
        List<Integer> ends = new CopyOnWriteArrayList<>();
        AtomicBoolean isFirst = new AtomicBoolean(true);
        try (HikariDataSource bare = new HikariDataSource()) {
            bare.setJdbcUrl(url);
            bare.setMinimumIdle(1);
            Map<String, String> settings = Map.of("coordkit.sagas.poll-interval", "100ms");
            try (Shop shop = new Shop(stack, Server.POSTGRESQL, url, "", settings, pool -> bare, context -> {})) {
                new Cell(shop, Place.LOCAL_STEP).assertCommits(1, connection -> {
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCompletion(int status) {
                            ends.add(status);
                        }
                    });
                    if (isFirst.getAndSet(false)) {
                        shop.outside.update("UPDATE coordkit_saga SET epoch = epoch + 1");
                    }
                });
            }
        }

        assertThat(ends)
                .containsExactly(
                        TransactionSynchronization.STATUS_ROLLED_BACK, TransactionSynchronization.STATUS_COMMITTED);
    }
}
