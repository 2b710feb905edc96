package io.coordkit.txn.twophase.internal.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.txn.Payload;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** Databases and logs store XA IDs: their bytes are the same in all versions. */
class BranchXidTest {
    private static final String QUALIFIER = "2:loyw3v28:73:1:ab12 home first/z";

    @Test
    void anId_isWrittenAsInAllVersions() {
        Instant deadline = Instant.ofEpochMilli(1_700_000_000_000L).plusNanos(999);
        BranchXid xid = BranchXid.of("order-17", "2", deadline, 255, 1_297, "home", "first/35")
                .ownedBy("ab12");
        assertThat(xid.getFormatId()).isEqualTo(1_129_001_552);
        assertThat(text(xid.getGlobalTransactionId())).isEqualTo("order-17");
        assertThat(text(xid.getBranchQualifier())).isEqualTo(QUALIFIER);
        assertThat(BranchXid.parse(xid)).contains(xid);
    }

    @Test
    void anId_isReadAsInAllVersions() {
        BranchXid xid = BranchXid.of("order-17", Payload.of(QUALIFIER.getBytes(StandardCharsets.US_ASCII)));
        assertThat(xid.number()).isEqualTo("2");
        assertThat(xid.deadline()).isEqualTo(Instant.ofEpochMilli(1_700_000_000_000L));
        assertThat(xid.connection()).isEqualTo(255);
        assertThat(xid.owner()).isEqualTo("ab12");
        assertThat(xid.home()).isEqualTo("home");
        assertThat(xid.coordinator()).hasToString("first/35");
    }

    @Test
    void aParticipantsId_keepsTheMarkOfTheLog() {
        BranchXid xid = BranchXid.of("order-17", "2", Instant.EPOCH, 0, 1, "home", "first/35#k3x9");
        assertThat(text(xid.getBranchQualifier())).isEqualTo("2:0:0:1 home first/z#k3x9");
        assertThat(xid.coordinator()).hasToString("first/35#k3x9");
    }

    @Test
    void otherTexts_areNoIds() {
        assertThat(BranchXid.parse("gid", "2:loyw3v28:73:1 home first/z")).isEmpty();
        assertThat(BranchXid.parse("gid", "2:loyw3v28:-?:1:ab12 home first/z")).isEmpty();
        assertThat(BranchXid.parse("gid", "2:loyw3v28:73:1:ab12 home first")).isEmpty();
        assertThat(BranchXid.parse("gid", "2:loyw3v28:73:1:ab12 home")).isEmpty();
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.US_ASCII);
    }
}
