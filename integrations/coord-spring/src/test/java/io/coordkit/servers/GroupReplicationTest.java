package io.coordkit.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A group of two MySQL servers, which are both primaries. */
@Tag("soak")
@Tag("one-boot")
class GroupReplicationTest extends SeveralWritersContract {
    private static final MySqlGroup GROUP = new MySqlGroup();

    GroupReplicationTest() {
        super(MySqlGroup.FRESH_READS);
    }

    @BeforeAll
    static void startGroup() {
        GROUP.addMember();
        GROUP.addMember();
    }

    @AfterAll
    static void endGroup() {
        GROUP.close();
    }

    @Override
    List<String> newDatabase() {
        return GROUP.createDatabase();
    }

    @Override
    void assertLoses(Connection connection) {
        assertThatThrownBy(connection::commit)
                .isInstanceOfSatisfying(
                        SQLException.class, e -> assertThat(e.getErrorCode()).isIn(1180, 1213, 3101));
    }

    @Test
    void twoPhaseCommit_isRefusedAtTheStart() {
        assertTwoPhaseCommitIsRefused("switch_to_single_primary_mode");
    }
}
