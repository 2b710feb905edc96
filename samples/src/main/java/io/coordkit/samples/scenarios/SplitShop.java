package io.coordkit.samples.scenarios;

import io.coordkit.samples.service.Lifetime;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TwoPhase.TwoPhaseCall;
import io.coordkit.txn.core.LogInquiries;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.twophase.TwoPhaseCoordinator;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaParticipant;
import java.time.Duration;
import java.util.function.UnaryOperator;

/**
 * A shop whose orders are two-phase or three-phase commits. The network between the coordinator and the stock can be
 * cut. Thread-safe.
 */
record SplitShop(Goods goods, Link network, XaParticipant<Long> stock, TwoPhase transactions) {
    private static final String LOG_NAME = "shop";
    private static final Duration ASK_EVERY = Duration.ofMillis(200);
    private static final Duration ENDS_ALONE = Duration.ofSeconds(1);
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** Opens a shop with 5 units. */
    static SplitShop open(Lifetime lifetime) {
        Goods goods = Goods.create();
        Link network = new Link();
        TxnLog log = lifetime.owns(SqlTxnLog.using(Account.newDatabase()));
        InquiryEndpoint outcomes = lifetime.owns(LogInquiries.on(log));
        XaParticipant<Long> stock = lifetime.owns(participant("stock", goods.stock(), network.toLog(outcomes)));
        XaParticipant<Long> money = lifetime.owns(participant("money", goods.money(), outcomes));
        TwoPhase transactions = lifetime.owns(TwoPhaseCoordinator.builder()
                .log(log)
                .home(LOG_NAME)
                .participant("stock", network.toParticipant(stock))
                .participant("money", money)
                .open());
        return new SplitShop(goods, network, stock, transactions);
    }

    private static XaParticipant<Long> participant(String name, Account account, InquiryEndpoint outcomes) {
        return XaParticipant.on(XaDatabase.of(name, account.database()), account::use, Account::amount)
                .asks(LOG_NAME, outcomes)
                .askEvery(ASK_EVERY)
                .endsAlone(ENDS_ALONE) // only used for three-phase commits
                .open();
    }

    /** Buys one unit, and waits until both participants have carried out the decision. */
    Outcome<String> buy(String order, UnaryOperator<TwoPhaseCall> kind) throws InterruptedException {
        return run(order, call -> kind.apply(call).timeout(MAX_WAIT).awaitPhase2(MAX_WAIT));
    }

    /** Buys one unit. The order is cancelled if it is not decided after 3 s. */
    Outcome<String> buyInTime(String order, UnaryOperator<TwoPhaseCall> kind) throws InterruptedException {
        return run(order, call -> kind.apply(call).timeout(TIMEOUT));
    }

    private Outcome<String> run(String order, UnaryOperator<TwoPhaseCall> options) throws InterruptedException {
        return options.apply(transactions.begin(order)).run(tx -> {
            tx.enlist(Account.MONEY, Goods.PRICE);
            tx.enlist(Account.STOCK, 1L);
            return order;
        });
    }
}
