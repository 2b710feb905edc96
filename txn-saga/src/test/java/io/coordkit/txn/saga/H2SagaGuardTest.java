package io.coordkit.txn.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.assembly.PartSettings;
import io.coordkit.internal.assembly.ServiceBuilder;
import io.coordkit.internal.hook.HookRunner;
import io.coordkit.saga.spi.SagaCall;
import io.coordkit.saga.spi.SagaEndpoint;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.internal.ExactReader;
import io.coordkit.txn.spi.BranchReply;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class H2SagaGuardTest extends GuardCases {
    @RegisterExtension
    static final GuardDatabase DATABASE = GuardDatabase.h2();

    @Override
    protected DataSource database() {
        return DATABASE.pool();
    }

    @Override
    String procedure() {
        return "CREATE ALIAS commit_early FOR '" + Procedure.class.getName() + ".commit'";
    }

    /** H2 only accepts public classes. */
    public static final class Procedure {
        private Procedure() {}

        public static void commit(Connection connection) throws SQLException {
            connection.commit();
        }
    }

    @Test
    void anUnreadableRequest_andAMissingResult_areRefusedButNotForGood() throws Exception {
        SagaCall call = call(run, "reserve");
        SagaEndpoint participant = participant();
        assertRefused(
                get(participant.act(call.withRequest(Payload.of(new byte[] {-1}))))
                        .reply(),
                BranchReply.Code.UNSUPPORTED);
        var type = ParticipantType.of("stock", Codec.text(), Codec.text());
        try (SagaEndpoint faulty = GuardedSagaParticipant.irreversible(database(), type, (step, text) -> null)
                .open()) {
            assertThat(assertRefused(get(faulty.act(call)).reply(), BranchReply.Code.UNSUPPORTED)
                            .reason())
                    .contains("returned null");
        }
        assertThat(get(participant.act(call)).result()).isPresent();
    }

    @Test
    void aDeadlock_isRepeatedByTheParticipant() throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        GuardedSagaParticipant.Action<String, byte[]> contended = (step, text) -> {
            byte[] result = action(step.connection(), step.call(), text);
            if (attempts.incrementAndGet() == 1) {
                throw new SQLException("Deadlock detected", "40001", 40001);
            }
            return result;
        };
        var type = ParticipantType.of("stock", Codec.text(), Codec.bytes());
        try (SagaEndpoint participant =
                GuardedSagaParticipant.irreversible(database(), type, contended).open()) {
            assertThat(get(participant.act(call(run, "reserve"))).result()).isPresent();
        }
        assertThat(effects(call(run, "reserve"))).hasSize(1);
    }

    @Test
    void aHook_surroundsOnlyTheCompensationThatUndoesAnAction_andSeesItsRequest() throws Exception {
        List<Object> hooked = new CopyOnWriteArrayList<>();
        HookRunner hook = HookRunner.of((call, work) -> {
            hooked.add(call.input());
            work.run();
        });
        PartContext context =
                new PartSettings(new ServiceBuilder(null).hook(hook).build()).context();
        get(participant().act(asking(call(run, "done"), "book")));

        try (SagaEndpoint participant = guarded(ParticipantType.of("stock", Codec.text(), Codec.bytes()))
                .open(context)) {
            for (String step : List.of("not-done", "done", "done")) {
                assertThat(get(participant.compensate(call(run, step)))).isEqualTo(new BranchReply.Done());
            }
        }

        assertThat(hooked).containsExactly("book");
        assertThat(effects(call(run, "done"))).hasSize(2);
    }

    @Test
    void theBuilder_checksItsLimits() {
        GuardedSagaParticipantBuilder builder = guarded(ParticipantType.of("stock", Codec.text(), Codec.bytes()));
        assertThatThrownBy(() -> builder.threads(0)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> builder.retention(Duration.ofMinutes(9))).hasMessageContaining("between PT10M and");
        assertThatThrownBy(() -> builder.schema("missing").open()).hasMessageContaining("does not exist");
    }

    @Test
    void aValueThatWouldChange_refusesANewAction_butNoCompensation() throws Exception {
        SagaCall stored = call(run, "stored");
        SagaCall fresh = call(run, "fresh");
        get(participant().act(stored));
        Codec<byte[]> unreadable = Codec.of(bytes -> bytes, bytes -> {
            throw new IOException("only writes");
        });
        try (SagaEndpoint strict = guarded(ParticipantType.of("stock", new OnlyStored(), Codec.bytes()))
                        .open();
                SagaEndpoint faulty = guarded(ParticipantType.of("stock", Codec.text(), unreadable))
                        .open()) {
            assertRefused(get(strict.act(fresh)).reply(), BranchReply.Code.UNSUPPORTED);
            assertRefused(get(faulty.act(fresh)).reply(), BranchReply.Code.UNSUPPORTED);
            assertThat(effects(fresh)).isEmpty();
            assertThat(get(strict.compensate(stored))).isEqualTo(new BranchReply.Done());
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
