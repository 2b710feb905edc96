package io.coordkit.txn.twophase.internal.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.sql.QualifiedTable;
import io.coordkit.internal.sql.Statements;
import io.coordkit.internal.sql.TableCatalog;
import io.coordkit.txn.twophase.XaDatabase;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Released processes write and read these values, so they never change. */
class ReleasedEncodingsTest {
    @Test
    void codeOfAParticipant_followsTheSerialNumber() {
        BranchId id = BranchId.of("2", Instant.ofEpochMilli(36), 11, 12)
                .withParticipantCode("QZ")
                .ownedBy("k7");
        assertThat(id.text()).isEqualTo("2:10:b:cQZ:k7");
        assertThat(BranchId.parse("2:10:b:cQZ:k7").map(BranchId::participantCode))
                .contains("QZ");
    }

    @Test
    void ownersAndCodes_areAmongTheNamesOfTheDatabase() throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:h2:mem:")) {
            Statements sql = Statements.on(connection);
            QualifiedTable table =
                    TableCatalog.of(sql, Optional.empty()).ensure(sql, ResourceName.TABLE, XaDatabase.class);
            ResourceName names = new ResourceName(table, Optional.of("a"), "log");
            String owner = names.owner(sql);
            names.keepParticipant(sql, "QZ", "stock");

            assertThat(sql.list(row -> row.getString(1) + "=" + row.getString(2), "SELECT home, name FROM " + table))
                    .containsExactlyInAnyOrder("owner for 2p log=" + owner, "code QZ for 2p log=stock");
        }
    }
}
