package io.coordkit.txn.grpc;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.testkit.server.SqlServer;
import io.coordkit.testkit.txn.ParticipantContract;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.tcc.EffectRows;
import io.coordkit.txn.tcc.GuardedParticipant;
import java.time.Duration;
import java.util.Map;
import javax.sql.DataSource;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterAll;

/** The contract of participants through gRPC, on a server that a subclass provides. */
@SuppressWarnings("NullAway.Init") // startOn, before all tests
abstract class SqlServerOverGrpcContract extends ParticipantContract {
    private static HikariDataSource pool;

    private final EffectRows business =
            new EffectRows(database(), "COLLATE utf8mb4_bin", REFUSE, this::mustFail, this::mustCommitEarly);

    private static DataSource database() {
        return pool;
    }

    static void startOn(SqlServer server) {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(server.createDatabase("participant_over_grpc"));
        config.setMaximumPoolSize(20);
        pool = new HikariDataSource(config);
        Jdbi.create(pool).useHandle(handle -> handle.execute("CREATE PROCEDURE commit_early() COMMIT"));
    }

    @AfterAll
    static void stop() {
        pool.close();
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
