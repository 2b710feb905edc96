package io.coordkit.txn.http;

import static io.coordkit.txn.http.Calls.ACCESS;
import static io.coordkit.txn.http.Calls.ANY_PORT;
import static io.coordkit.txn.http.Calls.DONE;
import static io.coordkit.txn.http.Calls.MAX_WAIT;
import static io.coordkit.txn.http.Calls.ORIGIN;
import static io.coordkit.txn.http.Calls.SECRET;
import static io.coordkit.txn.http.Calls.TRY;
import static io.coordkit.txn.http.Calls.failure;
import static io.coordkit.txn.http.Calls.get;
import static io.coordkit.txn.http.Calls.participant;
import static io.coordkit.txn.http.Calls.payload;
import static io.coordkit.txn.http.Calls.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.testkit.server.TestCertificates;
import io.coordkit.txn.AbortCause;
import io.coordkit.txn.AbortCode;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Transactions from properties, with TLS and client certificates in both directions. */
@Tag("extended")
class TlsTest {
    private static TestCertificates files;

    @BeforeAll
    static void createCertificates() {
        files = TestCertificates.create();
    }

    @AfterAll
    static void deleteCertificates() {
        files.close();
    }

    private static TxnServer start(TxnHandler handler, @Nullable Path clientCa) throws IOException {
        return TxnServer.startTls(ANY_PORT, handler, files.serverCertificate(), files.serverKey(), clientCa);
    }

    private static URI https(TxnServer server) {
        return URI.create("https://127.0.0.1:" + server.port());
    }

    /** The server's certificate also serves as that of a client. */
    private static Map<String, String> tls(String prefix) {
        return Map.of(
                prefix + "secret", SECRET,
                prefix + "ca", files.ca().toString(),
                prefix + "certificate", files.serverCertificate().toString(),
                prefix + "key", files.serverKey().toString());
    }

    @Test
    void transactionsCommitAndAbort_andAForgottenReservationIsCancelled(@TempDir Path log) throws Exception {
        try (OrdersLog orders = new OrdersLog();
                TxnServer answers = start(orders.handler, files.ca());
                InquiryEndpoint asking = HttpEndpoints.inquiries(https(answers), settings(tls("")));
                Shop shop = new Shop(new Effects(), asking, call -> {});
                TxnServer server = start(shop.handler(), files.ca());
                Coordkit kit = Shop.coordinator(log, https(server), tls("endpoints."));
                BranchEndpoint deadCoordinator = participant(https(server), tls(""))) {
            orders.answerFrom(kit.tcc());

            String paid = Shop.order(kit.tcc(), "order/1#a%20", MAX_WAIT).orElseThrow();
            assertThat(Shop.order(kit.tcc(), Shop.UNPAID, MAX_WAIT))
                    .isInstanceOfSatisfying(
                            Outcome.Aborted.class,
                            aborted -> assertThat(aborted.reason()).endsWith("Kart ge\u00e7ersiz"));
            assertThat(kit.tcc().abortCause(Shop.UNPAID))
                    .hasValue(new AbortCause(AbortCode.REFUSED, "payment", "no-money"));
            TxnOrigin dead = new TxnOrigin("orders", "dead/1", 1, ORIGIN.deadline());
            assertThat(get(deadCoordinator.call(
                            new BranchCall("left", "1", "stock", Operation.TRY, 1, dead, payload("1"), ""))))
                    .isEqualTo(DONE);

            shop.awaitNoReservation();
            shop.assertAllOrNothing("order/1#a%20", true);
            assertThat(shop.effects.of("order/1#a%20"))
                    .contains(new Effects.Effect("2", Operation.CONFIRM, stockResult(shop), paid));
            shop.assertAllOrNothing(Shop.UNPAID, false);
            shop.assertAllOrNothing("left", false);
            assertThat(shop.effects.of("left")).hasSize(2);
        }
    }

    private static String stockResult(Shop shop) {
        return shop.effects.of("order/1#a%20").stream()
                .filter(effect -> effect.branch().equals("1"))
                .findFirst()
                .orElseThrow()
                .result();
    }

    @Test
    void withoutTrustOnBothSides_noCallArrives() throws Exception {
        Scripted service = new Scripted();
        Map<String, String> onlyCa = Map.of("secret", SECRET, "ca", files.ca().toString());
        try (TxnServer forAll = start(service.handler(ACCESS), null);
                TxnServer forOurs = start(service.handler(ACCESS), files.ca());
                TxnServer forStrangers = start(service.handler(ACCESS), files.strangersCa())) {
            assertNoAnswer(
                    forAll, Map.of("secret", SECRET, "ca", files.strangersCa().toString()));
            assertNoAnswer(forOurs, onlyCa);
            assertNoAnswer(forStrangers, tls(""));
            assertThat(service.received).isEmpty();
            try (BranchEndpoint client = participant(https(forAll), onlyCa)) {
                assertThat(get(client.call(TRY))).isEqualTo(DONE);
            }
        }
    }

    private static void assertNoAnswer(TxnServer server, Map<String, String> settings) {
        try (BranchEndpoint client = participant(https(server), settings)) {
            assertThat(failure(client.call(TRY))).isInstanceOf(TxnException.class);
        }
    }

    @Test
    void aFileWithoutAKey_isRefusedAtTheStart() {
        TxnHandler handler = new Scripted().handler(ACCESS);
        assertThatThrownBy(() -> TxnServer.startTls(ANY_PORT, handler, files.serverCertificate(), files.ca(), null))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("BEGIN PRIVATE KEY");
    }
}
