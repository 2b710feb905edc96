package io.coordkit.lock.sql;

import static io.coordkit.lock.sql.Requests.MAX_WAIT;
import static io.coordkit.lock.sql.Requests.answer;
import static io.coordkit.lock.sql.Requests.granted;
import static io.coordkit.lock.sql.Requests.waiting;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.BackendUnreachableException;
import io.coordkit.lock.spi.Candidacy;
import io.coordkit.lock.spi.LockBackend;
import io.coordkit.lock.spi.Renewal;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.CoordkitServers;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jdbi.v3.core.Handle;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An operator's open transaction has locked the row of one lock. That must cost no other lock. */
@CoordkitServers
@Tag("extended")
class LockedRowTest {
    private static Handle lockRow(TestDatabase database, String name) {
        Handle operator = database.sql().open().begin();
        operator.execute("UPDATE coordkit_lock SET reserved_until = 1 WHERE name = ?", SqlRequest.bytes(name));
        return operator;
    }

    @Test
    void otherLocks_areRenewed() throws Exception {
        for (TestDatabase database : TestDatabase.ofEachKind("locked_renewal")) {
            try (LockBackend backend = database.open()) {
                List<Candidacy> held = List.of(granted(backend, "a"), granted(backend, "b"), granted(backend, "c"));
                try (Handle operator = lockRow(database, "b")) {
                    List<CompletionStage<Renewal>> renewals = backend.renew(held);
                    assertThat(answer(renewals.get(0))).isInstanceOf(Renewal.Extended.class);
                    assertThat(answer(renewals.get(2))).isInstanceOf(Renewal.Extended.class);
                    assertThatThrownBy(() -> answer(renewals.get(1)))
                            .hasCauseInstanceOf(BackendUnreachableException.class);
                    operator.rollback();
                }
                assertThat(answer(backend.renew(held).get(1))).isInstanceOf(Renewal.Extended.class);
            }
        }
    }

    /** The row of a lock that many clients want is locked most of the time. */
    @Test
    void rowThatIsLockedForAMoment_isRenewedAfterwards() throws Exception {
        for (TestDatabase database : TestDatabase.ofEachKind("locked_moment")) {
            try (LockBackend backend = database.open()) {
                List<Candidacy> held = List.of(granted(backend, "a"), granted(backend, "b"));
                try (Handle operator = lockRow(database, "b")) {
                    List<CompletionStage<Renewal>> renewals = backend.renew(held);
                    answer(renewals.get(0));
                    operator.commit();
                    assertThat(answer(renewals.get(1))).isInstanceOf(Renewal.Extended.class);
                }
            }
        }
    }

    /** On PostgreSQL, waiters make no reservations. */
    @Test
    void otherLocks_areReservedForTheirWaiters() throws Exception {
        for (TestDatabase database :
                TestDatabase.ofEachKind("locked_reservation").subList(1, 3)) {
            try (LockBackend holding = database.open();
                    LockBackend waiters = database.open()) {
                granted(holding, "a");
                granted(holding, "b");
                waiting(waiters, "a", () -> {});
                waiting(waiters, "b", () -> {});
                try (Handle operator = lockRow(database, "a")) {
                    Set<Long> reservations = new HashSet<>();
                    Patiently.await("further reservations of the other lock", MAX_WAIT.dividedBy(3), () -> {
                        reservations.add(database.number("reserved_until", "b"));
                        return reservations.size() > 3;
                    });
                    operator.rollback();
                }
            }
        }
    }
}
