package io.coordkit.txn.tcc;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.JdbiException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class PostgreSqlGuardTest extends SqlServerGuardContract {
    @BeforeAll
    static void start() {
        startOnPostgreSql(Servers.shared().postgreSql().createDatabase("guarded_participant"));
        Jdbi.create(database()).useHandle(handle -> handle.execute("CREATE TABLE item (id VARCHAR(50) PRIMARY KEY)"));
    }

    private static BranchReply call(EveryStep business, String gid) throws Exception {
        TxnOrigin origin = new TxnOrigin("home", "coordinator/1", 1, Instant.EPOCH);
        try (GuardedParticipant participant = GuardedParticipant.on(database(), raw("stock"), business)
                .asksNobody()
                .open()) {
            return participant
                    .call(new BranchCall(gid, "1", "p", Operation.TRY, 1, origin, Payload.of(new byte[0]), ""))
                    .toCompletableFuture()
                    .get(20, TimeUnit.SECONDS);
        }
    }

    private static void insertTwice(Handle handle, String id) {
        handle.execute("INSERT INTO item VALUES (?)", id);
        handle.execute("INSERT INTO item VALUES (?)", id);
    }

    private static int count(String table, String column, String id) {
        return Jdbi.create(database())
                .withHandle(handle -> handle.select("SELECT COUNT(*) FROM " + table + " WHERE " + column + " = ?", id)
                        .mapTo(Integer.class)
                        .one());
    }

    /** PostgreSQL would answer the commit with success, and roll back the reservation. */
    @Test
    void businessCodeThatSwallowsAFailure_isNotTakenForDone() {
        String gid = "swallowed-" + UUID.randomUUID();
        assertThatThrownBy(() -> call(
                        step -> {
                            try {
                                insertTwice(step.handle(), gid);
                            } catch (JdbiException e) {
                                // The code continues as if nothing had happened.
                            }
                        },
                        gid))
                .hasMessageContainingAll("duplicate key", "savepoint");
        assertThat(count("item", "id", gid)).isZero();
        assertThat(count("coordkit_tcc_guard", "gid", gid)).isZero();
    }

    @Test
    void businessCodeThatReturnsToASavepoint_isDone() throws Exception {
        String gid = "repaired-" + UUID.randomUUID();
        assertThat(call(
                        step -> {
                            step.handle().savepoint("before");
                            try {
                                insertTwice(step.handle(), gid);
                            } catch (JdbiException e) {
                                step.handle().rollbackToSavepoint("before");
                            }
                        },
                        gid))
                .isEqualTo(new BranchReply.Done());
        assertThat(count("item", "id", gid)).isZero();
        assertThat(count("coordkit_tcc_guard", "gid", gid)).isEqualTo(1);
    }
}
