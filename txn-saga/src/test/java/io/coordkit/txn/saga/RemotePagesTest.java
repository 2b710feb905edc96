package io.coordkit.txn.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.outbox.Message;
import io.coordkit.saga.SagaStep;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantSteps;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.http.HttpEndpoints;
import io.coordkit.txn.http.TxnHandler;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.TccSteps;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.Map;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Java of the pages on remote participants is compiled here. */
class RemotePagesTest {
    @ParameterizedTest
    @ValueSource(strings = {"../docs/guides/saga-participants.md", "../docs/reference/http-protocol.md"})
    void everyBlockShown_isInThisFile(Path page) throws IOException {
        String compiled = Files.readString(Path.of("src/test/java/io/coordkit/txn/saga/RemotePagesTest.java"))
                .replaceAll("\\s", "");

        assertThat(Pattern.compile("(?s)```java\n(.*?)```")
                        .matcher(Files.readString(page))
                        .results()
                        .map(block -> block.group(1)))
                .isNotEmpty()
                .allMatch(block -> compiled.contains(block.replaceAll("\\s", "")));
    }

    record Charge(long cents) {}

    record Order(Charge charge) {}

    /** Never runs, because the pages name fixed hosts and ports. */
    @SuppressWarnings("UnusedVariable")
    abstract static class Shown {
        static final ParticipantType<String, String> STOCK = ParticipantType.of("stock", Codec.text(), Codec.text());
        static final Codec<Charge> CHARGE_CODEC = Codec.of(
                charge -> Codec.text().write(Long.toString(charge.cents())),
                bytes -> new Charge(Long.parseLong(Codec.text().read(bytes))));

        static final ParticipantType<Charge, String> PAYMENTS =
                ParticipantType.of("payments", CHARGE_CODEC, Codec.text());

        static final SagaStep<Order, String> CHARGE =
                SagaStep.remote("charge", PAYMENTS, (step, order) -> order.charge());

        abstract String book(Connection connection, Charge charge);

        abstract void refund(Connection connection, @Nullable String receipt);

        abstract void bill(Connection connection, Message message);

        void participantOfSagas(DataSource paymentsDb, HttpAccess access) {
            ParticipantSteps<Charge, String> steps = GuardedSagaParticipant.steps(
                    (step, charge) -> book(step.connection(), charge),
                    (step, charge, receipt) -> refund(step.connection(), receipt));
            Coordkit payments = Coordkit.on(paymentsDb)
                    .serve(PAYMENTS, steps)
                    .listen(new InetSocketAddress(8081), access)
                    .open();
        }

        void participantOfTransactions(String secret, DataSource stockDb, TccSteps<String, String> steps) {
            HttpAccess access = HttpAccess.secret(secret);
            CoordkitSetup setup = Coordkit.on(stockDb);
            Coordkit stock = setup.serve(STOCK, steps)
                    .serve(
                            "billing",
                            message -> setup.kit().inbox("billing").once(message.id(), db -> bill(db, message)))
                    .asks("orders", "http://orders:8080", access)
                    .listen(new InetSocketAddress(8081), access)
                    .open();
        }

        void coordinator(DataSource ordersDb, HttpAccess access) {
            Coordkit orders = Coordkit.on(ordersDb)
                    .name("orders")
                    .participant(STOCK, "http://stock:8081", access)
                    .destination("billing", "http://stock:8081", access)
                    .listen(new InetSocketAddress(8080), access)
                    .open();
        }

        void ownServer(DataSource stockDb, TccSteps<String, String> steps, TxnService tcc, HttpAccess access) {
            GuardedParticipant stock = GuardedParticipant.on(stockDb, STOCK, steps)
                    .asks("orders", HttpEndpoints.inquiries(URI.create("http://orders:8080/coordkit"), access))
                    .open();
            TxnHandler handler = TxnHandler.of(Map.of("stock", stock), Map.of("warehouse", tcc.inquiries()), access);
        }
    }
}
