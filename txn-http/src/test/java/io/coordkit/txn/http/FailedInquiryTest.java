package io.coordkit.txn.http;

import static io.coordkit.txn.http.Calls.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.TxnOrigin;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** What a participant learns if the transaction log cannot answer its outcome query. */
class FailedInquiryTest {
    @Test
    void theFailure_namesItsClass_butNotItsMessage() {
        Inquiry inquiry = new Inquiry("order-1", "1", new TxnOrigin("orders", "orders/1", 1, Instant.EPOCH));
        try (OrdersLog withoutCoordinator = new OrdersLog();
                InquiryEndpoint log = Calls.inquiries(withoutCoordinator.url())) {
            assertThat(failure(log.ask(inquiry)))
                    .hasMessageContaining("The transaction log failed with IllegalStateException;")
                    .hasMessageNotContaining("no coordinator is running");
        }
    }
}
