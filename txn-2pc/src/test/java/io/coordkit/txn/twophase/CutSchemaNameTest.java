package io.coordkit.txn.twophase;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.spi.InquiryReply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * In a cursor, MySQL cuts a database's name to 34 characters. A hash of that name finds the owner of prepared branches.
 */
@Tag("conformance")
class CutSchemaNameTest {
    private static final String CURSOR = "&useCursorFetch=true&defaultFetchSize=1";

    @Test
    void owner_isTheSameWithACursor_alsoIfItWasStoredUnderTheCutName() {
        try (TestShop shop = new TestShop(Servers.shared().mySql()::createDatabase)) {
            List<String> owners = ownersAfterStart(shop, "");
            assertThat(ownersAfterStart(shop, CURSOR)).hasSize(1).isEqualTo(owners);

            shop.execute("UPDATE coordkit_xa_resource SET home = REPLACE(home, '%s', '%s')"
                    .formatted(hash(shop.name()), hash(shop.name().substring(0, 34))));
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

    private static String hash(String name) {
        return Integer.toString(name.hashCode(), Character.MAX_RADIX);
    }
}
