package io.coordkit.txn.tcc.external;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.ConfigurationException;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.OutsideCall;
import io.coordkit.txn.tcc.OutsideSteps;
import io.coordkit.txn.tcc.internal.admin.SqlBranchAdmin;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jdbi.v3.core.Jdbi;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The fixed keys were computed by another program. */
class KeySaltTest {
    private static final String KEY_OF_ORDERS = "854fd09b-b642-8f6c-a60f-6753849ae3e4";

    private final HikariDataSource pool = OutsideDatabase.open(OutsideDatabase.h2(), 4);

    /** Loses its answer, so that each participant retries the try. */
    private record Provider(CompletableFuture<String> key) implements OutsideSteps<String, Void> {
        @Override
        public @Nullable Void onTry(OutsideCall call, String price) throws IOException {
            key.complete(call.key());
            throw new IOException("the answer is lost");
        }

        @Override
        public void onConfirm(OutsideCall call, String price, @Nullable Void none) {}

        @Override
        public void onCancel(OutsideCall call, String price, @Nullable Void none) {}
    }

    @AfterEach
    void close() {
        pool.close();
    }

    /** Starts a participant, and returns the key of its try. */
    private static String sentKey(DataSource database, String home) {
        Provider provider = new Provider(new CompletableFuture<>());
        TxnOrigin origin = new TxnOrigin(home, "c/1#mark", 1, Instant.now().plusSeconds(120));
        try (GuardedParticipant cards = GuardedParticipant.outside(
                        database,
                        ParticipantType.of("cards", Codec.text()),
                        provider,
                        KeyGuarantee.repeatsAnswers(Duration.ofDays(1)))
                .asks(home, inquiry -> new CompletableFuture<>())
                .open()) {
            assertThat(cards.call(new BranchCall(
                            "order-1", "1", "cards", Operation.TRY, 1, origin, Payload.of(new byte[0]), "")))
                    .failsWithin(Duration.ofMinutes(1))
                    .withThrowableThat()
                    .withMessageContaining("the answer is lost");
        }
        return provider.key().join();
    }

    private void execute(String statement) {
        Jdbi.create(pool).useHandle(sql -> sql.execute(statement));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void processesThatStartTogether_sendOneKey_andAnotherServiceSendsAnother(boolean isPostgres) {
        try (HikariDataSource server = new HikariDataSource()) {
            server.setJdbcUrl((isPostgres
                            ? Servers.shared().postgreSql()
                            : Servers.shared().mariaDb())
                    .createDatabase("salt_" + UUID.randomUUID().toString().replace('-', '_')));
            List<CompletableFuture<String>> keys = Stream.generate(() -> CompletableFuture.supplyAsync(
                            () -> sentKey(server, "orders"), task -> new Thread(task).start()))
                    .limit(3)
                    .toList();
            String key = keys.get(0).join();

            assertThat(keys).map(CompletableFuture::join).containsOnly(key);
            assertThat(sentKey(pool, "orders")).isNotEqualTo(key);
            assertThat(SqlBranchAdmin.open(server, Optional.empty(), GuardedParticipant.class)
                            .get(0)
                            .show("order-1/1")
                            .orElseThrow()
                            .keys())
                    .containsEntry("try", key);
        }
    }

    private void runScripts(int... numbers) {
        for (int number : numbers) {
            execute("RUNSCRIPT FROM 'classpath:/io/coordkit/txn/tcc/tables/h2/R__coordkit_txn_tcc_00" + number
                    + ".sql'");
        }
    }

    @Test
    void aSaltedKey_isTheSameInEveryRelease_alsoAfterTheServiceHasGotAName() {
        sentKey(pool, "orders");
        execute("UPDATE coordkit_tcc_salt SET salt = 'pepper'");
        assertThat(sentKey(pool, "orders")).isEqualTo("ddc55065-3957-81ef-a873-16ae189d6821");
        execute("UPDATE coordkit_tcc_outside SET home = 'default'");

        assertThat(List.of(sentKey(pool, "default"), sentKey(pool, "orders")))
                .containsOnly("aed40972-2ac0-800d-92fa-eab8e99d547a");
    }

    @Test
    void tablesFromAMigrationTool_saltTheKeysOfANamedService() {
        runScripts(1, 2, 3, 4);

        assertThat(sentKey(pool, "orders")).isNotEqualTo(KEY_OF_ORDERS);
    }

    @Test
    void aTableThatAnEarlierReleaseHasUsed_keepsTheKeysOfANamedService_alsoIfThatStoredNoSalt() {
        runScripts(1, 2, 3, 4);
        execute("INSERT INTO coordkit_tcc_salt VALUES (1, 'pepper')");
        assertThat(sentKey(pool, "orders")).isEqualTo(KEY_OF_ORDERS);

        execute("DROP TABLE coordkit_tcc_salt");
        assertThat(sentKey(pool, "orders")).isEqualTo(KEY_OF_ORDERS);
    }

    @Test
    void aTableWithoutOriginMark_keepsItsKeys_andWarnsOnce() {
        runScripts(1);
        execute("ALTER TABLE coordkit_tcc_outside DROP COLUMN origin_mark");
        PrintStream before = System.err;
        ByteArrayOutputStream logged = new ByteArrayOutputStream();
        System.setErr(new PrintStream(logged, true, StandardCharsets.UTF_8));
        try {
            assertThat(sentKey(pool, "default")).isEqualTo("12c99d7c-91a1-8c95-a2e2-c9645a054cb0");
        } finally {
            System.setErr(before);
        }
        assertThat(logged.toString(StandardCharsets.UTF_8)).containsOnlyOnce("Give the service a name");
    }

    @Test
    void withoutTheRightToReadTheSalt_noParticipantStarts() {
        sentKey(pool, "orders");
        execute("CREATE USER app PASSWORD ''; GRANT ALL ON coordkit_tcc_outside TO app");
        try (HikariDataSource limited = new HikariDataSource()) {
            limited.setJdbcUrl(pool.getJdbcUrl().replaceFirst(";.*", ";USER=app"));

            assertThatThrownBy(() -> sentKey(limited, "orders"))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining("R__coordkit_txn_tcc_003.sql");
        }
    }
}
