package io.coordkit.txn.grpc;

import io.coordkit.testkit.txn.ParticipantContract;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.EffectRows;
import io.coordkit.txn.tcc.GuardedParticipant;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("slow")
@Tag("extended")
class H2OverGrpcContractTest extends ParticipantContract {
    private static JdbcConnectionPool pool;

    private final EffectRows business = new EffectRows(database(), "", REFUSE, this::mustFail, this::mustCommitEarly);

    private static DataSource database() {
        return pool;
    }

    @BeforeAll
    static void start() {
        pool = StockServer.database();
        Jdbi.create(pool)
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
    static void stop() {
        StockServer.drop(pool);
    }

    @Override
    protected BranchEndpoint openParticipant(InquiryEndpoint inquiries) {
        Loopback home = new Loopback(GrpcInquiries.service(Map.of("home", inquiries), Loopback.ACCESS));
        GuardedParticipant guarded = business.withResults(pool, this::nextResult, this::receivedResult)
                .threads(16)
                .reservationTtl(Duration.ofSeconds(1))
                .asks("home", GrpcInquiries.endpoint(home.channel(), Loopback.ACCESS))
                .open();
        return new Loopback(GrpcParticipants.service(Map.of("participant", guarded), Loopback.ACCESS)).client(() -> {
            guarded.close();
            home.close();
        });
    }

    @Override
    protected Runnable lock(String gid, String branch) {
        return business.lock(gid, branch);
    }

    @Override
    protected int effects(String gid, String branch, Operation operation) {
        return business.count(gid, branch, operation);
    }
}
