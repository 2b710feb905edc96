package io.coordkit.servers;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLTransactionRollbackException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A Galera cluster of two nodes, which both accept writes. */
@Tag("soak")
@Tag("one-boot")
class GaleraTest extends SeveralWritersContract {
    private static final GaleraCluster CLUSTER = new GaleraCluster();

    GaleraTest() {
        super("wsrep_sync_wait=7");
    }

    @BeforeAll
    static void startCluster(@TempDir Path folder) throws IOException {
        CLUSTER.start(folder);
    }

    @AfterAll
    static void endCluster() {
        CLUSTER.close();
    }

    @Override
    List<String> newDatabase() {
        return CLUSTER.createDatabase();
    }

    @Override
    void assertLoses(Connection connection) {
        assertThatThrownBy(connection::commit).isInstanceOf(SQLTransactionRollbackException.class);
    }

    @Test
    void twoPhaseCommit_isRefusedAtTheStart_becauseTheServerHasNoXa() {
        assertThatThrownBy(() -> Sql.at(first).execute("XA START 'probe'")).hasStackTraceContaining("Galera");
        assertTwoPhaseCommitIsRefused("'shop' is on a Galera cluster");
    }
}
