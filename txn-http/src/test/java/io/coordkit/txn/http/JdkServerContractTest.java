package io.coordkit.txn.http;

import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.StepContext;
import io.coordkit.txn.tcc.TccSteps;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import org.jdbi.v3.core.Jdbi;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** Coordkit's own participant, behind the JDK's server. */
@Tag("slow")
@Tag("extended")
class JdkServerContractTest extends OverHttpContract {
    private static Effects database;

    @BeforeAll
    static void createDatabase() {
        database = new Effects();
        Jdbi.create(database.pool)
                .useHandle(handle ->
                        handle.execute("CREATE ALIAS commit_early FOR '" + Procedure.class.getName() + ".commit'"));
    }

    /** H2 only accepts public classes. */
    public static final class Procedure {
        private Procedure() {}

        public static void commit(Connection connection) throws SQLException {
            connection.commit();
        }
    }

    @AfterAll
    static void dropDatabase() throws SQLException {
        database.close();
    }

    @Override
    URI startParticipant(URI inquiries) {
        // A name of its own, so that it does not ask about the reservations of other tests.
        var type = ParticipantType.of(UUID.randomUUID().toString(), Codec.text(), Codec.bytes());
        GuardedParticipant participant = GuardedParticipant.on(
                        database.pool, type, TccSteps.of(this::reserve, this::end, this::end))
                .reservationTtl(Duration.ofSeconds(1))
                .asks("home", closeLater(HttpEndpoints.inquiries(inquiries, Calls.ACCESS)))
                .open();
        return mount(TxnHandler.participants(Map.of("participant", closeLater(participant)), Calls.ACCESS));
    }

    private byte[] reserve(StepContext step, String request) {
        if (request.startsWith(REFUSE)) {
            throw new RefusedException(request.substring(REFUSE.length()));
        }
        effect(step, request);
        return nextResult();
    }

    private void end(StepContext step, String request, byte @Nullable [] result) {
        receivedResult(result);
        effect(step, request);
    }

    private void effect(StepContext step, String request) {
        Effects.add(step, request, null);
        EarlyCommit early = mustCommitEarly();
        if (early != EarlyCommit.NONE) {
            step.handle().execute(early == EarlyCommit.STATEMENT ? "TRUNCATE TABLE effects" : "CALL commit_early()");
        }
        if (mustFail()) {
            throw new IllegalStateException("business fails, as asked");
        }
    }

    @Override
    protected int effects(String gid, String branch, Operation operation) {
        return (int) database.of(gid).stream()
                .filter(effect -> effect.branch().equals(branch) && effect.operation() == operation)
                .count();
    }

    @Override
    protected Runnable lock(String gid, String branch) {
        return database.lock(gid, branch);
    }
}
