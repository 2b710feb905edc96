package examples.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.txn.tcc.ConfirmList;
import jakarta.persistence.EntityManager;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;

/** The manual's recipes for JPA, in a real test slice. */
@Tag("platform")
@Tag("slow")
class JpaSliceTest extends SliceTestExample {
    @Test
    void aLoopOverSingleConfirms_losesNoSale(@Autowired EntityManager entities) {
        new JpaConfirms(entities)
                .sellAll(ConfirmList.of(List.of(
                        ConfirmList.Item.of("order-1", new Stock.Line("tea", 2), 400L),
                        ConfirmList.Item.of("order-2", new Stock.Line("tea", 3), 400L))));
        entities.flush();

        assertThat(jdbc.queryForMap("SELECT sold, price FROM products WHERE sku = 'tea'")
                        .values())
                .containsExactly(5, 402L);
    }
}
