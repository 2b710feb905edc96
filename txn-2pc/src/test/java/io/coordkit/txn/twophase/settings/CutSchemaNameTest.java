package io.coordkit.txn.twophase.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.twophase.TestShop;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaParticipant;
import io.coordkit.txn.twophase.XaSources;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * In a cursor, some versions of MySQL cut a database's name, for example to 34 characters. A hash of that name finds the
 * owner of prepared branches.
 */
@Tag("conformance")
class CutSchemaNameTest {
    private static final String CURSOR = "&useCursorFetch=true&defaultFetchSize=1";

    @Test
    void owner_isTheSameWithACursor_alsoIfItWasStoredUnderTheCutName() throws SQLException {
        try (TestShop shop = new TestShop(Servers.shared().mySql()::createDatabase)) {
            List<String> owners = ownersAfterStart(shop, "");
            assertThat(ownersAfterStart(shop, CURSOR)).hasSize(1).isEqualTo(owners);

            shop.execute("UPDATE coordkit_xa_resource SET home = REPLACE(home, '%s', '%s')"
                    .formatted(hash(shop.name()), hash(nameInACursor(shop))));
            assertThat(ownersAfterStart(shop, CURSOR)).isEqualTo(owners);
        }
    }

    private static List<String> ownersAfterStart(TestShop shop, String options) {
        XaDatabase database = XaDatabase.of("shop", XaSources.of(shop.url() + options));
        XaParticipant.on(database, ParticipantType.of("stock", Codec.text()), (step, request) -> {})
                .asks("home", inquiry -> CompletableFuture.completedStage(new InquiryReply.Undecided()))
                .open()
                .close();
        return shop.query("SELECT name FROM coordkit_xa_resource WHERE home LIKE 'owner for %'");
    }

    private static String nameInACursor(TestShop shop) throws SQLException {
        try (Connection connection = DriverManager.getConnection(shop.url() + CURSOR);
                PreparedStatement query = connection.prepareStatement(
                        "SELECT IF(@@lower_case_table_names = 0, SCHEMA(), LOWER(SCHEMA()))");
                ResultSet row = query.executeQuery()) {
            assertThat(row.next()).isTrue();
            return row.getString(1);
        }
    }

    private static String hash(String name) {
        return Integer.toString(name.hashCode(), Character.MAX_RADIX);
    }
}
