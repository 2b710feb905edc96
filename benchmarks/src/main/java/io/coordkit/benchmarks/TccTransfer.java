package io.coordkit.benchmarks;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.coordkit.benchmarks.Rounds.Workers;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.LogInquiries;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.TccCoordinator;
import io.coordkit.txn.tcc.TccSteps;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;

/**
 * The transfer as a transaction of Coordkit, with default settings. The log and the guards of both participants are in
 * the bank's database. A transfer returns when both participants have confirmed. Thread-safe.
 */
final class TccTransfer implements AutoCloseable {
    /** The default lease of a coordinator. */
    static final Duration LEASE = Duration.ofSeconds(10);

    static final BiFunction<String, BranchEndpoint, BranchEndpoint> DIRECTLY = (name, participant) -> participant;

    private static final List<String> PARTICIPANTS = List.of("from", "to");
    private static final Codec<Integer> ACCOUNT = Codec.of(
            account -> account.toString().getBytes(US_ASCII), bytes -> Integer.valueOf(new String(bytes, US_ASCII)));
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    private final Bank bank;
    private final List<GuardedParticipant> participants = new ArrayList<>();
    private final TxnLog log;
    private final InquiryEndpoint inquiries;
    private final Tcc tcc;

    /** Opens participants that the coordinator calls directly. */
    TccTransfer(Bank bank, DataSource source) {
        this(bank, source, LEASE, DIRECTLY);
    }

    /** @param transport returns the endpoint through which the coordinator calls the participant with that name */
    TccTransfer(
            Bank bank,
            DataSource source,
            Duration lease,
            BiFunction<String, BranchEndpoint, BranchEndpoint> transport) {
        this(bank, source, lease, transport, UnaryOperator.identity());
    }

    /** @param change returns the steps that run in place of the usual ones */
    TccTransfer(
            Bank bank,
            DataSource source,
            Duration lease,
            BiFunction<String, BranchEndpoint, BranchEndpoint> transport,
            UnaryOperator<TccSteps<Integer, Void>> change) {
        this.bank = bank;
        log = SqlTxnLog.using(source);
        inquiries = LogInquiries.on(log);
        TccSteps<Integer, Void> steps = TccSteps.of(
                (step, account) -> {
                    step.handle().execute(Bank.TRY, account);
                    return null;
                },
                (step, account, none) -> step.handle().execute(Bank.CONFIRM, account),
                (step, account, none) -> step.handle().execute(Bank.CANCEL, account));
        TccCoordinator.Builder builder = TccCoordinator.builder().log(log).lease(lease);
        for (String name : PARTICIPANTS) {
            GuardedParticipant participant = GuardedParticipant.on(
                            source, ParticipantType.of(name, ACCOUNT), change.apply(steps))
                    .asks("default", inquiries)
                    .open();
            participants.add(participant);
            builder.participant(name, transport.apply(name, participant));
        }
        tcc = builder.open();
    }

    Workers workers() {
        return bank.repeating(this::transfer);
    }

    private void transfer() throws InterruptedException {
        Outcome<Integer> outcome = tcc.begin(bank.newGid())
                .awaitPhase2(MAX_WAIT)
                .run(tx -> {
                    tx.enlist(ParticipantType.of(PARTICIPANTS.get(0), ACCOUNT), bank.firstAccount());
                    tx.enlist(ParticipantType.of(PARTICIPANTS.get(1), ACCOUNT), Bank.anyAccount());
                    return PARTICIPANTS.size();
                });
        if (!(outcome instanceof Outcome.Committed)) {
            throw new IllegalStateException("Not committed: " + outcome);
        }
    }

    @Override
    public void close() {
        tcc.close();
        participants.forEach(GuardedParticipant::close);
        inquiries.close();
        log.close();
    }
}
