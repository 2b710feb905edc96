package examples.manual;

import io.coordkit.Coordkit;
import io.coordkit.id.IdGenerator;
import io.coordkit.id.IdText;

/** The code of docs/guides/ids.md. */
final class IdsExample {
    private IdsExample() {}

    static long next(Coordkit kit) {
        IdGenerator orders = kit.ids("order");
        long order = orders.next();
        long[] lines = new long[100];
        orders.fill(lines); // 100 ascending IDs at once
        return order;
    }

    static long text(long order) {
        IdText text = IdText.crockford32().withPrefix("ord_").withCheckDigit();
        String shown = text.encode(order); // safe to read out and type in
        long read = text.decode(shown); // rejects a text with a wrong character
        return read;
    }
}
