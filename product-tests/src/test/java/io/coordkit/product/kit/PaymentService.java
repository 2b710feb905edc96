package io.coordkit.product.kit;

import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.txn.Codec;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;

/** A service with a saga and a destination. */
public final class PaymentService {
    final List<String> keys = new CopyOnWriteArrayList<>();
    final Saga<String> saga = payment(1);

    Saga<String> payment(int version) {
        return Saga.named("payment", version, Codec.text())
                .pivot(SagaStep.outside("charge", KeyGuarantee.repeatsAnswers(Duration.ofDays(1)), (step, input) -> {
                    keys.add(step.key());
                }));
    }

    public CoordkitSetup on(DataSource pool) {
        return Coordkit.on(pool).saga(saga).destination("mail", message -> keys.add(message.id()));
    }

    public void order(Coordkit kit, String id) throws SQLException, InterruptedException {
        kit.outbox().inTransaction(connection -> {
            kit.sagas().start(connection, saga, id, "10 euros");
            return kit.outbox().send(connection, "mail", id, new byte[0]);
        });
        kit.awaitIdle(MAX_WAIT);
    }

    public static void assertRefused(CoordkitSetup setup, String what) {
        assertThatThrownBy(setup::open)
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("both have the " + what);
    }
}
