package io.coordkit.product.kit;

import static io.coordkit.product.fixtures.Bookshop.MAX_WAIT;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.txn.Codec;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;

/** A service with a saga and a destination. Uses only the API of release 4. */
public final class PaymentService {
    final List<String> keys = new CopyOnWriteArrayList<>();
    final Saga<String> saga = payment(1);

    /** The argument is a JDBC URL. Places an order when it gets a line. */
    public static void main(String[] arguments) throws IOException, SQLException, InterruptedException {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(arguments[0]);
        PaymentService worker = new PaymentService();
        try (Coordkit kit = worker.on(pool).name("old").open()) {
            System.out.println("ready to order");
            worker.order(kit, "order-" + System.in.read());
        }
        System.exit(0);
    }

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
