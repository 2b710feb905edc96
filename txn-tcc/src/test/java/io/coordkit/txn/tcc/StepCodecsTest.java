package io.coordkit.txn.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.testkit.txn.PaymentService;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.internal.ExactReader;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.tcc.external.OutsideDatabase;
import io.coordkit.txn.tcc.external.PaymentSteps;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A value that cannot arrive refuses its try, and never blocks a confirm or a cancel. */
class StepCodecsTest {
    private static final BranchReply DONE = new BranchReply.Done();
    private static final ParticipantType<String, String> UNREADABLE =
            ParticipantType.of("payments", Codec.text(), Codec.of(Codec.text()::write, bytes -> {
                throw new IllegalStateException("s3cret");
            }));

    @AutoClose
    private final HikariDataSource pool = OutsideDatabase.open(OutsideDatabase.h2(), 2);

    private final TxnOrigin origin =
            new TxnOrigin("shop", "shop/1", 1, Instant.now().plusSeconds(600));
    private final List<String> ended = new CopyOnWriteArrayList<>();

    private GuardedParticipant local(ParticipantType<String, String> type) {
        TccSteps.End<String, String> end = (step, request, result) -> ended.add(request + " " + result);
        return GuardedParticipant.on(pool, type, TccSteps.of((step, request) -> "result", end, end))
                .asksNobody()
                .open();
    }

    private BranchReply send(GuardedParticipant participant, String gid, Operation operation) {
        Payload request = Payload.of(Codec.text().write(gid));
        return participant
                .call(new BranchCall(gid, "1", "payments", operation, 1, origin, request, ""))
                .toCompletableFuture()
                .join();
    }

    private void assertRefusedAndCancelled(GuardedParticipant participant, String reason) {
        assertThat(send(participant, "new", Operation.TRY))
                .isInstanceOfSatisfying(
                        BranchReply.Refused.class,
                        refused -> assertThat(refused.reason()).contains(reason).doesNotContain("s3cret"));
        assertThat(send(participant, "new", Operation.CANCEL)).isEqualTo(DONE);
    }

    @Test
    void anUnreadableResult_rollsItsTryBack() {
        try (GuardedParticipant participant = local(UNREADABLE)) {
            assertRefusedAndCancelled(participant, "java.lang.String");
        }
        assertThat(ended).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOutsideCallWithAnUnreadableResult_isUndone(boolean remembersCancels) {
        PaymentService service = new PaymentService(remembersCancels);
        KeyGuarantee guarantee = PaymentSteps.guarantee(remembersCancels, Duration.ofDays(1));
        try (GuardedParticipant participant = GuardedParticipant.outside(
                        pool, UNREADABLE, new PaymentSteps(service), guarantee)
                .asksNobody()
                .open()) {
            assertRefusedAndCancelled(participant, "java.lang.String");
        }
        assertThat(service.keys()).isNotEmpty();
        assertThat(service.openAuthorisations()).isZero();
    }

    @Test
    void aRequestThatWouldChange_refusesANewTry_butStoredOnesEnd() {
        try (GuardedParticipant before = local(PaymentSteps.TYPE)) {
            send(before, "a", Operation.TRY);
            send(before, "b", Operation.TRY);
        }
        try (GuardedParticipant after = local(ParticipantType.of("payments", new OnlyStored(), new OnlyStored()))) {
            assertRefusedAndCancelled(after, "it would change");
            send(after, "a", Operation.CONFIRM);
            send(after, "b", Operation.CANCEL);
        }
        assertThat(ended).containsExactly("a result", "b result");
    }

    @Test
    void aResultThatWouldChangeForItsCaller_abortsTheTransaction() throws InterruptedException {
        ParticipantType<String, String> ofCaller = ParticipantType.of("payments", Codec.text(), new OnlyStored());
        try (GuardedParticipant participant = local(PaymentSteps.TYPE);
                TxnLog log = SqlTxnLog.using(pool);
                Tcc tcc = TccCoordinator.builder()
                        .log(log)
                        .participant("payments", participant)
                        .open()) {
            assertThat(tcc.begin("order")
                            .timeout(Duration.ofMinutes(1))
                            .run(tx -> tx.call(ofCaller, "a"))
                            .toString())
                    .contains("Aborted", "cannot be read");
        }
    }

    /** Reads every text, but rejects it as a new value. */
    private static final class OnlyStored implements Codec<String>, ExactReader<String> {
        @Override
        public byte[] write(String text) {
            return Codec.text().write(text);
        }

        @Override
        public String read(byte[] bytes) throws IOException {
            return Codec.text().read(bytes);
        }

        @Override
        public String readExactly(byte[] bytes) throws IOException {
            throw new IOException("it would change");
        }

        @Override
        public boolean hasSameProperties(byte[] bytes) {
            return true;
        }

        @Override
        public Optional<String> renamedProperty(byte[] bytes) {
            return Optional.empty();
        }

        @Override
        public boolean isEquivalent(byte[] first, byte[] second) {
            return false;
        }

        @Override
        public boolean hasAllProperties(byte[] bytes) {
            return true;
        }
    }
}
