package io.coordkit.testkit.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Outbox;
import io.coordkit.testkit.sql.InSurroundings;
import io.coordkit.txn.Codec;
import java.io.IOException;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/** The rules of {@link OutboxContract} for inboxes. */
abstract class InboxRules extends OutboxFixture {

    @Test
    final void M11_anIdTakesEffectOnceAtEachReceiver_andOnlyWithItsCommit() throws Exception {
        Outbox outbox = outbox();
        Inbox inbox = outbox.inbox(name);
        Connection connection = begin();
        assertThat(inbox.once(connection, "a", same -> {})).isTrue();
        connection.rollback();
        assertThatThrownBy(() -> inbox.once(connection, "a", same -> {
                    throw new UnsupportedOperationException("a bug");
                }))
                .hasMessage("a bug");
        connection.commit();

        List<String> ids = List.of("a", "A", "a ", "\u00e4", "a\0", "x".repeat(255));
        Inbox other = outbox().inbox(name);
        List<String> effects = new ArrayList<>();
        for (String id : ids) {
            assertThat(inbox.once(id, same -> effects.add(id))).isTrue();
            assertThat(other.once(connection, id, same -> effects.add("again"))).isFalse();
            connection.commit();
        }
        assertThat(effects).isEqualTo(ids);
        assertThat(outbox.inbox(name + "-other").once("a", same -> {})).isTrue();
        connection.setAutoCommit(true);
        try {
            assertThatIllegalStateException().isThrownBy(() -> inbox.once(connection, "b", same -> {}));
        } finally {
            connection.setAutoCommit(false);
        }
    }

    @Test
    @InSurroundings
    final void M12_aSimultaneousCallWaits_andGetsTheResultThatWasCommitted() throws Exception {
        Inbox inbox = outbox().inbox(name);
        Connection first = begin();
        for (boolean commits : List.of(true, false)) {
            String id = "request-" + commits;
            assertThat(inbox.once(first, id, Codec.text(), same -> "first")).isEqualTo("first");
            Future<String> second = aside(() -> inbox.once(id, Codec.text(), same -> "second"));
            assertThat(endsInAMoment(second)).isFalse();
            if (commits) {
                first.commit();
            } else {
                first.rollback();
            }
            assertThat(result(second)).isEqualTo(commits ? "first" : "second");
            assertThat(inbox.once(id, Codec.text(), same -> "third")).isEqualTo(result(second));
        }
    }

    @Test
    @InSurroundings
    final void M13_anIdIsForgottenAfterItsRetention_whichDuplicatesExtend() throws Exception {
        Inbox lasting = outbox().inbox(name);
        Inbox brief = outbox("inbox-retention", "PT1S").inbox(name);
        lasting.once("kept", same -> {});
        brief.once("kept", same -> {});
        brief.once("extended", same -> {});
        lasting.once("extended", same -> {});
        brief.once("forgotten", same -> {});
        // Each look extends the retention, so the pauses grow until one of them is long enough for the purge.
        long pause = 1250;
        do {
            pause *= 2;
            assertThat(pause).as("the pause before the purge, in ms").isLessThan(60_000);
            Thread.sleep(pause);
        } while (!brief.once("forgotten", same -> {}));
        assertThat(brief.once("kept", same -> {})).isFalse();
        assertThat(brief.once("extended", same -> {})).isFalse();
    }

    @Test
    final void M14_aValueThatItsCodecRefuses_hasNoEffect() throws Exception {
        Outbox outbox = outbox();
        Inbox inbox = outbox.inbox(name);
        Codec<String> unreadable = Codec.of(Codec.text()::write, bytes -> {
            throw new IOException("Cannot read " + Codec.text().read(bytes));
        });
        assertThatIllegalArgumentException()
                .isThrownBy(() -> inbox.once("a", unreadable, same -> "s3cret"))
                .withMessageContaining("java.lang.String")
                .withMessageNotContaining("s3cret");
        assertThat(inbox.once("a", Codec.text(), same -> "second")).isEqualTo("second");

        Connection connection = begin();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> outbox.send(connection, name, null, Codec.text(), "half \ud83d"));
        connection.commit();
        awaitEmpty(outbox);
    }
}
