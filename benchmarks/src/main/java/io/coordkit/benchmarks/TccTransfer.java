package io.coordkit.benchmarks;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.grpc.Access;
import io.coordkit.txn.tcc.TccSteps;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The transfer as a transaction of Coordkit, with default settings. The log and the guards of both participants are in
 * the bank's database. A transfer returns when both participants have confirmed. Thread-safe.
 */
final class TccTransfer implements AutoCloseable {
    private static final List<ParticipantType<String, Void>> PARTICIPANTS =
            List.of(ParticipantType.of("from", Codec.text()), ParticipantType.of("to", Codec.text()));
    private static final TccSteps<String, Void> STEPS = TccSteps.of(
            (step, account) -> {
                step.handle().execute(Bank.TRY, Integer.valueOf(account));
                return null;
            },
            (step, account, _) -> step.handle().execute(Bank.CONFIRM, Integer.valueOf(account)),
            (step, account, _) -> step.handle().execute(Bank.CANCEL, Integer.valueOf(account)));
    private static final Access ACCESS = Access.secret("the-secret-of-the-benchmark");
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    private final Bank bank;
    private final Coordkit caller;
    private final List<Coordkit> services;

    private TccTransfer(Bank bank, CoordkitSetup caller, List<Coordkit> services) {
        this.bank = bank;
        this.caller = caller.open();
        this.services = services;
    }

    /** The coordinator calls the participants directly. */
    static TccTransfer local(Bank bank) {
        CoordkitSetup caller = Coordkit.on(bank.pool());
        PARTICIPANTS.forEach(type -> caller.participant(type, STEPS));
        return new TccTransfer(bank, caller, List.of());
    }

    /** Each participant has a gRPC server of its own, on loopback. */
    static TccTransfer overGrpc(Bank bank) {
        int port = FreePort.find();
        CoordkitSetup caller = Coordkit.on(bank.pool()).name("shop").listen(address(port), ACCESS);
        List<Coordkit> services = new ArrayList<>();
        for (ParticipantType<String, Void> type : PARTICIPANTS) {
            Coordkit service = Coordkit.on(bank.pool())
                    .name(type.name())
                    .serve(type, STEPS)
                    .asks("shop", url(port), ACCESS)
                    .listen(address(0), ACCESS)
                    .open();
            services.add(service);
            caller.participant(type, url(service.port()), ACCESS);
        }
        return new TccTransfer(bank, caller, services);
    }

    private static InetSocketAddress address(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    private static String url(int port) {
        return "grpc://127.0.0.1:" + port;
    }

    Workers workers() {
        return bank.repeating(this::transfer);
    }

    private void transfer() throws InterruptedException {
        caller.tcc()
                .begin(bank.newGid())
                .awaitPhase2(MAX_WAIT)
                .run(tx -> {
                    for (ParticipantType<String, Void> type : PARTICIPANTS) {
                        tx.enlist(type, String.valueOf(Bank.anyAccount()));
                    }
                    return PARTICIPANTS.size();
                })
                .orElseThrow();
    }

    @Override
    public void close() {
        caller.close();
        services.forEach(Coordkit::close);
    }
}
