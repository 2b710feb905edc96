package io.coordkit.txn.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.jdbc.internal.SqlClient;
import io.coordkit.jdbc.internal.pool.ConnectionUse;
import io.coordkit.jdbc.internal.timeout.StatementTimeouts;
import io.coordkit.outbox.Outbox;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The statements of senders, one after the other. No sender runs, and a lease ends only when the test ends it. */
class MessageClaimsTest extends Deliveries {
    private static final long MINE = 1;
    private static final long OTHER = 2;
    private static final Duration HOUR = Duration.ofHours(1);

    private final HikariDataSource pool = pool(Database.H2.create());
    private final Outbox outbox = open(SqlOutbox.builder(pool));
    private final MessageClaims claims = startProcess();

    @BeforeEach
    void sendOne() throws SQLException {
        outbox.inTransaction(connection -> outbox.send("mail", "a", new byte[] {7}));
    }

    @Test
    void claim_getsOnlyTheMessagesThatNoOtherSenderHas() throws SQLException {
        assertThat(claims.claim(OTHER, all())).isNotEmpty();
        send(outbox, "mail", "b");

        assertThat(claims.claim(MINE, all())).containsExactly(all().get(1));
    }

    @Test
    void renewal_keepsOtherSendersAway_untilTheMessageIsAcknowledged() {
        claimAndExpire(MINE);

        claims.renew(MINE, all());
        assertThat(claims.claim(OTHER, all())).isEmpty();
        assertThat(claims.body(MINE, first().number()).orElseThrow()).containsExactly(7);
        assertThat(claims.withoutMessages(List.of("mail", "sms"))).containsExactly("sms");

        claims.acknowledge(MINE, all());
        assertThat(all()).isEmpty();
    }

    @Test
    void senderWhoseClaimWasTakenOver_changesNothing() {
        claimAndExpire(MINE);
        claims.claim(OTHER, all());

        claims.release(MINE, all());
        claims.fail(MINE, all(), "down", Duration.ZERO);
        claims.acknowledge(MINE, all());

        assertThat(first().claim()).isEqualTo(OTHER);
        assertThat(claims.body(MINE, first().number())).isEmpty();
    }

    @Test
    void failure_delaysTheNextAttempt_andIsNoDeath() {
        claims.claim(MINE, all());

        claims.fail(MINE, all(), "down", HOUR);
        assertThat(first().isDue()).isFalse();

        expire();
        assertThat(first().lastError()).isEqualTo("down");
        assertThat(first().deaths()).isZero();
    }

    @Test
    void expiredClaim_isADeath_andAReleaseKeepsTheCount() {
        claimAndExpire(MINE);
        assertThat(first().deaths()).isOne();
        long next = DeliveryCrashes.newClaim(1);
        claims.claim(next, all());

        claims.release(next, all());

        assertThat(first().isDue()).isTrue();
        assertThat(first().deaths()).isOne();
    }

    @Test
    void stop_hasNoEffect_ifTheSenderWasOnlySlowAndHasRenewed() {
        claimAndExpire(MINE);
        StoredMessage seen = first();
        claims.renew(MINE, all());
        assertThat(claims.stop(seen)).isFalse();

        expire();
        assertThat(claims.stop(seen)).isTrue();
        assertThat(first().isDue()).isFalse();
    }

    @Test
    void tableWithoutHeaders_isRead_andSoAreTheHeadersOnceTheColumnIsAdded() {
        Database.run(pool, "ALTER TABLE coordkit_outbox RENAME COLUMN headers TO hidden");
        MessageClaims early = startProcess();
        assertThat(page(early)).extracting(StoredMessage::headers).containsExactly("");

        Database.run(pool, "ALTER TABLE coordkit_outbox RENAME COLUMN hidden TO headers");
        Database.run(pool, "UPDATE coordkit_outbox SET headers = STRINGTOUTF8('a=b')");
        assertThat(page(early)).extracting(StoredMessage::headers).containsExactly("a=b");
    }

    private MessageClaims startProcess() {
        SqlClient client = new SqlClient(pool, "The database of the outbox");
        OutboxSql sql = OutboxSql.of(client.start(Optional.empty(), OutboxTables::ensure));
        return new MessageClaims(client.sqlExecutor(ConnectionUse.STATEMENTS, StatementTimeouts.MINUTE), sql, HOUR);
    }

    private void claimAndExpire(long claim) {
        claims.claim(claim, all());
        expire();
    }

    private void expire() {
        Database.run(pool, "UPDATE coordkit_outbox SET due_ms = 1");
    }

    private List<Long> all() {
        return StoredMessage.numbers(page(claims));
    }

    private StoredMessage first() {
        return page(claims).get(0);
    }

    private static List<StoredMessage> page(MessageClaims process) {
        return process.page("mail", MessageKey.FIRST, 10);
    }
}
