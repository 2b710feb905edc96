package io.coordkit.samples.scenarios;

import io.coordkit.samples.service.Lifetime;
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
import java.time.Duration;
import java.util.function.UnaryOperator;

/**
 * A shop whose orders are transactions by Try-Confirm-Cancel. The stock and the money are participants. Thread-safe.
 *
 * @param stock the participant, without the network in front of it
 */
record Shop(Goods goods, BranchEndpoint stock, Tcc transactions) {
    private static final String LOG_NAME = "shop";
    private static final Duration PHASE_TWO_WAIT = Duration.ofMinutes(1);

    /**
     * Opens a shop with 5 units.
     *
     * @param network stands between the coordinator and the stock, and may lose or delay calls
     */
    static Shop open(Lifetime lifetime, UnaryOperator<BranchEndpoint> network) {
        Goods goods = Goods.create();
        TxnLog log = lifetime.owns(SqlTxnLog.using(Account.newDatabase()));
        InquiryEndpoint outcomes = lifetime.owns(LogInquiries.on(log));
        BranchEndpoint stock = lifetime.owns(participant(Account.STOCK, goods.stock(), outcomes));
        BranchEndpoint money = lifetime.owns(participant(Account.MONEY, goods.money(), outcomes));
        Tcc transactions = lifetime.owns(TccCoordinator.builder()
                .log(log)
                .home(LOG_NAME)
                .participant("stock", network.apply(stock))
                .participant("money", money)
                .open());
        return new Shop(goods, stock, transactions);
    }

    private static BranchEndpoint participant(
            ParticipantType<Long, Void> type, Account account, InquiryEndpoint outcomes) {
        return GuardedParticipant.on(account.database(), type, account)
                .asks(LOG_NAME, outcomes)
                .open();
    }

    /**
     * Buys units, and waits until both participants have carried out the decision.
     *
     * @param timeout how long the order may stay undecided
     */
    Outcome<String> buy(String order, long units, Duration timeout) throws InterruptedException {
        return transactions
                .begin(order)
                .timeout(timeout)
                .awaitPhase2(PHASE_TWO_WAIT)
                .run(tx -> {
                    tx.enlist(Account.MONEY, units * Goods.PRICE);
                    tx.enlist(Account.STOCK, units);
                    return order;
                });
    }

    /** The outcome in words. */
    static String inWords(Outcome<?> outcome) {
        if (outcome instanceof Outcome.Aborted<?> aborted) {
            return "cancelled, because: " + aborted.reason();
        }
        return outcome instanceof Outcome.Committed ? "confirmed" : outcome.toString();
    }
}
