package examples.warehouse;

import io.coordkit.spring.OnCancel;
import io.coordkit.spring.OnConfirm;
import io.coordkit.spring.OnTry;
import io.coordkit.spring.Participant;
import io.coordkit.txn.RefusedException;

/** The warehouse's part of an order. Each step runs in a transaction, and is idempotent. */
@Participant(name = "stock")
class StockSteps {
    record Line(String sku, int quantity) {}

    private final Stocks stocks;

    StockSteps(Stocks stocks) {
        this.stocks = stocks;
    }

    @OnTry
    void reserve(Line line) {
        Stock stock = stocks.findLockedBySku(line.sku()).orElseThrow(() -> new RefusedException("no such product"));
        if (line.quantity() < 1 || line.quantity() > stock.available) {
            throw new RefusedException("the quantity must be 1 or more, and " + stock.available + " are left");
        }
        stock.available -= line.quantity();
        stock.reserved += line.quantity();
    }

    @OnConfirm
    void sell(Line line) {
        Stock stock = stocks.findLockedBySku(line.sku()).orElseThrow();
        stock.reserved -= line.quantity();
        stock.sold += line.quantity();
    }

    @OnCancel
    void putBack(Line line) {
        Stock stock = stocks.findLockedBySku(line.sku()).orElseThrow();
        stock.reserved -= line.quantity();
        stock.available += line.quantity();
    }
}
