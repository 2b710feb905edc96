package io.coordkit.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.config.internal.SpellingSuggestion;
import org.junit.jupiter.api.Test;

/** Which names of new sequences count as misspelt. */
class SameWordTest {
    private static boolean isSame(String pair) {
        String[] names = pair.split("/", -1);
        boolean same = SpellingSuggestion.isSameWord(names[0], names[1]);
        assertThat(SpellingSuggestion.isSameWord(names[1], names[0])).as(pair).isEqualTo(same);
        return same;
    }

    @Test
    void otherSpellings_areTheSameWord() {
        String pairs = "order/Order order-item/order_item order-item/orderItem order.item/OrderItems order/orders"
                + " batch/batches entry/entries order/ordre invoice/invioce address/adress order-1/order1";
        assertThat(pairs.split(" ", -1)).allMatch(SameWordTest::isSame);
    }

    @Test
    void similarNames_areOtherWords() {
        String pairs = "product/project account/amount comment/content contract/contact cart/card role/rule sku/spu"
                + " payer/payee po/so invoice-de/invoice-fr tenant1-order/tenant2-order invoice-2026/invoice-2027"
                + " order/reorder order/order2 shop-1/shop-11 shop-12/shop-21 shop-1-12/shop-11-2";
        assertThat(pairs.split(" ", -1)).noneMatch(SameWordTest::isSame);
    }
}
