package io.coordkit.txn.twophase.connections;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mysql.cj.jdbc.MysqlXADataSource;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.twophase.WatchedSource;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.internal.database.BranchXid;
import io.coordkit.txn.twophase.internal.database.OpenDatabase;
import io.coordkit.txn.twophase.internal.database.XaBranch;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.sql.XADataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A connection that was used a moment ago is not checked before its next use. If it is lost, another one is used. */
@Timeout(60)
class RecentConnectionsTest {
    private static final int TRIES = 50;
    private static final String URL = Servers.shared().mariaDb().createDatabase("recent_connections");

    private final AtomicInteger checks = new AtomicInteger();
    private final AtomicInteger serial = new AtomicInteger();
    private final OpenDatabase database = OpenDatabase.open(XaDatabase.of("shop", source()), "default");

    private MysqlXADataSource plain() {
        MysqlXADataSource source = new MysqlXADataSource();
        source.setUrl(URL);
        return source;
    }

    private XADataSource source() {
        return WatchedSource.of(plain(), checks::incrementAndGet);
    }

    @AfterEach
    void close() {
        database.close();
    }

    /** Begins a branch and rolls it back. Returns the number of its connection. */
    private long use() {
        XaBranch branch = begin(false);
        database.end(branch.xid(), false);
        return branch.xid().connection();
    }

    private XaBranch begin(boolean readOnly) {
        Instant deadline = Instant.now().plusSeconds(60);
        return database.begin(
                connection ->
                        BranchXid.of("gid", "1", deadline, connection, serial.incrementAndGet(), "default", "test/1"),
                readOnly);
    }

    private boolean isUsedWithoutCheck() {
        int before = checks.get();
        long _ = use();
        return checks.get() == before;
    }

    @Test
    void aConnectionThatWasJustUsed_isNotChecked() {
        long first = use();
        assertThat(IntStream.range(0, TRIES).anyMatch(each -> isUsedWithoutCheck()))
                .as("one use after the other, unless the machine pauses")
                .isTrue();
        assertThat(use()).isEqualTo(first);
    }

    @Test
    void aRejectedWriteInAReadOnlyBranch_isNotTakenForASwitchover() {
        XaBranch branch = begin(true);
        assertThatThrownBy(() -> branch.session().update("DELETE FROM coordkit_xa_resource WHERE home = ''"))
                .hasMessageContaining("READ ONLY");

        database.forget(branch);

        assertThat(use()).isEqualTo(branch.xid().connection());
    }

    @Test
    void aConnectionThatIsLostAfterItsLastUse_isReplaced() throws SQLException {
        try (Connection other = DriverManager.getConnection(URL);
                Statement kill = other.createStatement()) {
            for (int i = 0; i < TRIES; i++) {
                long lost = use();
                kill.execute("KILL " + lost);
                assertThat(use()).isNotEqualTo(lost);
            }
        }
    }
}
