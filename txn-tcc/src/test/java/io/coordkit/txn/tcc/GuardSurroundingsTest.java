package io.coordkit.txn.tcc;

import static io.coordkit.testkit.internal.RawType.raw;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.Servers;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.testkit.server.UrlDataSource;
import io.coordkit.testkit.sql.InSurroundings;
import io.coordkit.testkit.sql.Surroundings;
import io.coordkit.testkit.sql.SurroundingsContract;
import io.coordkit.testkit.txn.ParticipantContract;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.internal.table.TccGuardRow;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** TCC participants on the application's own pool, schema and account. */
class GuardSurroundingsTest {
    @Nested
    @Tag("extended")
    class PostgreSql extends Cases {
        @Override
        protected SqlServer server() {
            return Servers.shared().postgreSql();
        }
    }

    @Nested
    class MariaDb extends Cases {
        @Override
        protected SqlServer server() {
            return Servers.shared().mariaDb();
        }
    }

    abstract static class Cases extends SurroundingsContract {
        @Override
        protected void createTables(String jdbcUrl) {
            idle(new UrlDataSource(jdbcUrl)).close();
        }

        @Override
        protected List<Object> tests(Surroundings surroundings) {
            return List.of(rules(surroundings), new Purge(surroundings));
        }
    }

    private static GuardedParticipant idle(DataSource database) {
        return GuardedParticipant.on(database, raw("idle"), EveryStep.NOTHING)
                .asksNobody()
                .open();
    }

    private static ParticipantContract rules(Surroundings surroundings) {
        return new ParticipantContract() {
            @Override
            protected BranchEndpoint openParticipant(InquiryEndpoint inquiries) {
                surroundings.execute("CREATE TABLE effects (effect VARCHAR(200))");
                EveryStep business = step -> {
                    BranchCall call = step.call();
                    step.handle()
                            .execute(
                                    "INSERT INTO " + surroundings.schema() + ".effects VALUES (?)",
                                    call.gid() + call.branch() + call.operation());
                    if (mustFail()) {
                        throw new IllegalStateException("business fails, as asked");
                    }
                };
                return surroundings.open(pool -> GuardedParticipant.on(pool, raw("participant"), business)
                        .reservationTtl(Duration.ofSeconds(1))
                        .asks("home", inquiries)
                        .open());
            }

            @Override
            protected int effects(String gid, String branch, Operation operation) {
                String effect = gid + branch + operation;
                return surroundings
                        .query("SELECT 1 FROM effects WHERE effect = '" + effect + "'")
                        .size();
            }
        };
    }

    /** A participant deletes old rows soon after its start. */
    record Purge(Surroundings surroundings) {
        private static final int EACH = 20;

        @InSurroundings
        void deletesEndedBranches_andKeepsOpenReservations() {
            idle(new UrlDataSource(surroundings.jdbcUrl())).close();
            surroundings.execute(IntStream.range(0, 2 * EACH)
                    .mapToObj(i -> "('order-%s', '1', 'idle', %s, 1, '', 'home', 'first/1', 0, 0, 1, 1)"
                            .formatted(i, (i % 2 == 0 ? TccGuardRow.State.TRIED : TccGuardRow.State.CONFIRMED).code))
                    .collect(Collectors.joining(
                            ", ",
                            "INSERT INTO coordkit_tcc_guard (gid, branch, participant, state, epoch, payload_hash,"
                                    + " home, coordinator, deadline_ms, inquiries, seen, updated_ms) VALUES ",
                            "")));
            GuardedParticipant participant = surroundings.open(GuardSurroundingsTest::idle);
            try {
                Patiently.await(
                        "ended branches are deleted",
                        Duration.ofSeconds(60),
                        () -> rows(TccGuardRow.State.CONFIRMED).isEmpty());
            } finally {
                participant.close();
            }
            assertThat(rows(TccGuardRow.State.TRIED)).hasSize(EACH);
        }

        private List<String> rows(TccGuardRow.State state) {
            return surroundings.query("SELECT gid FROM coordkit_tcc_guard WHERE state = " + state.code);
        }
    }
}
