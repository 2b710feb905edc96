package examples.manual;

import io.coordkit.outbox.Inbox;
import io.coordkit.outbox.Outbox;
import io.coordkit.saga.SagaSignal;
import io.coordkit.saga.Sagas;
import io.coordkit.saga.SignalOutcome;
import io.coordkit.txn.Codec;
import java.sql.SQLException;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Passes a provider's webhook to the saga that waits for it. */
@Service
class PaymentService {
    static final SagaSignal<String> PAID = SagaSignal.named("paid", Codec.text());

    private final Inbox inbox;
    private final Outbox outbox;
    private final Sagas sagas;

    PaymentService(Inbox inbox, Outbox outbox, Sagas sagas) {
        this.inbox = inbox;
        this.outbox = outbox;
        this.sagas = sagas;
    }

    @Transactional
    public void onWebhook(String orderId, String paymentId) throws SQLException {
        inbox.once("succeeded " + paymentId, connection -> {
            SignalOutcome outcome = sagas.signalInTransaction(orderId, PAID, paymentId);
            if (outcome.isRejected()) {
                outbox.send("refunds", null, Codec.text(), paymentId);
            } else if (!outcome.isTaken()) {
                throw new IllegalStateException("Not now: " + outcome); // the provider sends it again
            }
        });
    }
}
