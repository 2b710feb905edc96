package io.coordkit.txn.tcc;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.CoordkitServers;
import io.coordkit.testkit.server.MariaDbServer;
import io.coordkit.testkit.server.PostgreSqlServer;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.sql.DataSource;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Test;

/** If a row could be locked between the query that finds it and the update, that update would delay all others. */
@CoordkitServers
class LateLockTest {
    private static final TxnOrigin ORIGIN = new TxnOrigin("home", "coordinator/1", 1, Instant.EPOCH);

    /** How many rows another connection could lock, each time before a due reservation was updated. */
    private final Queue<Integer> lockable = new ConcurrentLinkedQueue<>();

    @Test
    void dueReservations_cannotBeLockedBeforeTheyArePostponed(PostgreSqlServer postgreSql, MariaDbServer mariaDb) {
        for (SqlServer server : List.of(postgreSql, mariaDb)) {
            lockable.clear();
            String url = server.createDatabase("late_lock");
            try (BranchEndpoint participant = GuardedParticipant.on(watched(url), raw("participant"), EveryStep.NOTHING)
                    .reservationTtl(Duration.ofMillis(100))
                    .asks("home", inquiry -> CompletableFuture.completedStage(new InquiryReply.Undecided()))
                    .open()) {
                BranchCall call = new BranchCall("g", "1", "p", Operation.TRY, 1, ORIGIN, Payload.of(new byte[0]), "");
                assertThat(participant.call(call).toCompletableFuture().join()).isEqualTo(new BranchReply.Done());
                Patiently.await("the reservation is postponed", Duration.ofMinutes(1), () -> !lockable.isEmpty());
            }
            assertThat(lockable).as("%s", server).containsOnly(0);
        }
    }

    private DataSource watched(String url) {
        Jdbi jdbi = Jdbi.create(url);
        return proxy(DataSource.class, (method, arguments) -> {
            Connection connection = DriverManager.getConnection(url);
            return proxy(Connection.class, (called, values) -> {
                if (called.getName().equals("prepareStatement")
                        && values[0].toString().startsWith("UPDATE")) {
                    lockable.add(jdbi.inTransaction(
                            handle -> handle.createQuery("SELECT gid FROM coordkit_tcc_guard FOR UPDATE SKIP LOCKED")
                                    .mapTo(String.class)
                                    .list()
                                    .size()));
                }
                return called.invoke(connection, values);
            });
        });
    }

    private interface Answer {
        Object to(Method method, Object[] arguments) throws Exception;
    }

    private static <T> T proxy(Class<T> type, Answer answer) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, values) -> {
                    try {
                        return answer.to(method, values);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }
}
