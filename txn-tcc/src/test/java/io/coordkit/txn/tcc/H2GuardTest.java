package io.coordkit.txn.tcc;

import io.coordkit.testkit.txn.ParticipantContract;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.Operation;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("platform")
class H2GuardTest extends ParticipantContract {
    @TempDir
    private static Path directory;

    private static JdbcConnectionPool pool;

    private final EffectRows business = new EffectRows(database(), "", REFUSE, this::mustFail, this::mustCommitEarly);

    private static DataSource database() {
        return pool;
    }

    @BeforeAll
    static void start() {
        pool = JdbcConnectionPool.create("jdbc:h2:" + directory.resolve("guard") + ";WRITE_DELAY=0", "sa", "");
        pool.setMaxConnections(32);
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
        pool.dispose();
    }

    @Override
    protected BranchEndpoint openParticipant(InquiryEndpoint inquiries) {
        return business.withResults(pool, this::nextResult, this::receivedResult)
                .threads(16)
                .reservationTtl(Duration.ofSeconds(1))
                .asks("home", inquiries)
                .open();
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
