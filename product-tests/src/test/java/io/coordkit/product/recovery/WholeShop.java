package io.coordkit.product.recovery;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.ServiceAccess;
import io.coordkit.lock.Hold;
import io.coordkit.outbox.Message;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.saga.GuardedSagaParticipant;
import io.coordkit.txn.tcc.TccSteps;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.postgresql.xa.PGXADataSource;

/** A service with all components and their default settings. Its remote participants run in its other instance. */
final class WholeShop {
    private static final ParticipantType<String, Void> STOCK = ParticipantType.of("stock", Codec.text());
    private static final ParticipantType<String, Void> WALLET = ParticipantType.of("wallet", Codec.text());
    private static final ParticipantType<String, String> PACKER =
            ParticipantType.of("packer", Codec.text(), Codec.text());
    private static final Duration WAIT = Duration.ofSeconds(20);

    /** The kinds of calls. */
    enum Call {
        /** A transaction whose local try takes a second. */
        SALE,
        /** A transaction with a remote participant. */
        PAYMENT,
        /** A two-phase commit. */
        TRANSFER,
        /** A saga with each kind of step, which ends with a message. */
        SHIPMENT,
        LOCK,
        IDS
    }

    private final CoordkitSetup setup;
    private final Saga<String> shipment = shipment();
    private volatile boolean participantsFail;

    /** @param store the application's pool as {@code app:database}, or a JDBC URL */
    WholeShop(DataSource pool, String jdbcUrl, String store, URI self, URI other) {
        PGXADataSource bank = new PGXADataSource();
        bank.setUrl(jdbcUrl);
        setup = Coordkit.on(pool)
                .name("shop")
                .set("coordkit.ids.event.type", "snowflake")
                .xaDatabase("bank", bank)
                .participant(STOCK, reserving("SELECT pg_sleep(1) FROM stock FOR SHARE"))
                .participant(WALLET, other.toString(), access(other))
                .participant(PACKER, other.toString(), access(other))
                .saga(shipment)
                .destination("mail", other.toString(), access(other))
                .serve(WALLET, reserving("SELECT 1"))
                .serve(
                        PACKER,
                        GuardedSagaParticipant.steps(
                                (step, id) -> fulfil(step.connection(), "parcel", id), (step, id, parcel) -> {}))
                .serve("mail", this::receive)
                .asks("shop", other.toString(), access(other))
                .listen(new InetSocketAddress(self.getHost(), self.getPort()), access(self));
        List.of(
                        "locks.uri",
                        "ids.order.store",
                        "ids.event.worker-store",
                        "tcc.log",
                        "two-phase.log",
                        "sagas.database",
                        "outbox.database")
                .forEach(key -> setup.set("coordkit." + key, store));
    }

    private static ServiceAccess access(URI server) {
        return server.getScheme().equals("http") ? HttpAccess.open() : Access.open();
    }

    Coordkit open() {
        return setup.open();
    }

    void letParticipantsFail(boolean fail) {
        participantsFail = fail;
    }

    private String fulfil(Connection connection, String effect, String id) {
        if (participantsFail) {
            throw new IllegalStateException("The participant is out of order");
        }
        Ledger.fulfil(connection, effect, id);
        return id;
    }

    private TccSteps<String, Void> reserving(String query) {
        return TccSteps.of(
                (step, id) -> {
                    step.handle().execute(query);
                    Ledger.promise(step.handle().getConnection(), "end", id);
                    return null;
                },
                (step, id, none) -> List.of("end", "confirm")
                        .forEach(effect -> fulfil(step.handle().getConnection(), effect, id)),
                (step, id, none) -> fulfil(step.handle().getConnection(), "end", id));
    }

    private Saga<String> shipment() {
        SagaStep<String, String> label = SagaStep.outside(
                "label",
                KeyGuarantee.repeatsAnswers(Duration.ofDays(1)),
                Codec.text(),
                (step, id) -> id,
                (step, id, made) -> {});
        SagaStep<String, Void> announce = SagaStep.local(
                "announce", (step, id) -> setup.kit().outbox().send(step.connection(), "mail", id, Codec.text(), id));
        return Saga.named("shipment", 1, Codec.text())
                .step(label)
                .step(SagaStep.<String, String, String>remote("pack", PACKER, (step, id) -> id))
                .then(announce);
    }

    private void receive(Message mail) throws IOException, SQLException {
        String id = mail.read(Codec.text());
        setup.kit().inbox("mail").once(mail.id(), connection -> fulfil(connection, "mail", id));
    }

    /** Throws unless the call succeeds. */
    void make(Call call) throws InterruptedException, SQLException {
        Coordkit kit = setup.kit();
        String id = call + "-" + UUID.randomUUID();
        switch (call) {
            case SALE, PAYMENT ->
                kit.tcc()
                        .begin(id)
                        .run(
                                tx -> tx.enlist(call == Call.SALE ? STOCK : WALLET, id),
                                (connection, branch) -> Ledger.promise(connection, "confirm", id))
                        .orElseThrow();
            case TRANSFER ->
                kit.twoPhase()
                        .begin(id)
                        .run(tx -> {
                            Ledger.promise(tx.connection("bank"), "confirm", id);
                            return tx.enlist(WALLET, id);
                        })
                        .orElseThrow();
            case SHIPMENT -> ship(kit, id);
            case LOCK -> {
                try (Hold hold = kit.locks().mutex("till").acquire(WAIT)) {
                    hold.check();
                }
            }
            case IDS -> kit.idTags().forEach(tag -> kit.ids(tag).fill(new long[500]));
        }
    }

    private void ship(Coordkit kit, String id) throws InterruptedException, SQLException {
        var run = kit.outbox().inTransaction(connection -> {
            Ledger.promise(connection, "parcel", id);
            Ledger.promise(connection, "mail", id);
            return kit.sagas().start(connection, shipment, id, id);
        });
        if (!run.await(WAIT).state().isFinished()) {
            throw new IllegalStateException("The saga has not finished");
        }
    }
}
