package io.coordkit.console.internal.web;

import static io.coordkit.txn.spi.Operation.CANCEL;
import static io.coordkit.txn.spi.Operation.CONFIRM;
import static io.coordkit.txn.spi.Operation.TRY;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.console.internal.section.Section;
import io.coordkit.console.internal.txn.BranchSection;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.coordkit.txn.spi.TxnOrigin;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.GuardedParticipantBuilder;
import io.coordkit.txn.tcc.OutsideCall;
import io.coordkit.txn.tcc.OutsideSteps;
import io.coordkit.txn.tcc.TccSteps;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** A participant with the branch {@code order-1/1}, one of whose calls has failed and always will. */
final class FailingBranch implements OutsideSteps<String, String>, AutoCloseable {
    private static final ParticipantType<String, String> TYPE = ParticipantType.of("card", Codec.text(), Codec.text());

    /** The confirms and cancels that have succeeded, each with the result of the try. */
    final List<String> ended = new CopyOnWriteArrayList<>();

    private final TxnOrigin origin =
            new TxnOrigin("default", "shop/1", 1, Instant.now().plusSeconds(3_600));
    private final HikariDataSource pool = new HikariDataSource();
    private final Operation failing;
    private final GuardedParticipant participant;

    FailingBranch(boolean isExternal, Operation failing) {
        this(Servers.shared().h2().createDatabase(Shop.newName()), isExternal, failing);
    }

    FailingBranch(String database, boolean isExternal, Operation failing) {
        this.failing = failing;
        pool.setJdbcUrl(database);
        TccSteps<String, String> local = TccSteps.of(
                (step, order) -> reserve(),
                (step, order, id) -> end(CONFIRM, id),
                (step, order, id) -> end(CANCEL, id));
        GuardedParticipantBuilder<String> builder = isExternal
                ? GuardedParticipant.outside(pool, TYPE, this, KeyGuarantee.repeatsAnswers(Duration.ofDays(1)))
                : GuardedParticipant.on(pool, TYPE, local);
        participant = builder.asksNobody().open();
        if (failing != TRY) {
            send(TRY);
        }
        assertThatThrownBy(() -> send(failing)).hasRootCauseMessage("out of order");
    }

    Section section() {
        return new BranchSection(participant.admin().isOutside(), participant::branchAdmins);
    }

    /** Sends the call as a retry, because a reservation does not note a first attempt. */
    BranchReply send(Operation operation) {
        BranchCall call = new BranchCall("order-1", "1", "card", operation, 2, origin, Payload.of(new byte[0]), "");
        return participant.call(call).toCompletableFuture().join();
    }

    private void requireWorking(Operation operation) {
        if (operation == failing) {
            throw new IllegalStateException("out of order");
        }
    }

    private String reserve() {
        requireWorking(TRY);
        return "id";
    }

    private void end(Operation operation, @Nullable String id) {
        requireWorking(operation);
        ended.add(operation + " " + id);
    }

    @Override
    public String onTry(OutsideCall call, String order) {
        return reserve();
    }

    @Override
    public void onConfirm(OutsideCall call, String order, @Nullable String id) {
        end(CONFIRM, id);
    }

    @Override
    public void onCancel(OutsideCall call, String order, @Nullable String id) {
        end(CANCEL, id);
    }

    @Override
    public void close() {
        participant.close();
        pool.close();
    }
}
