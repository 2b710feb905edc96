package examples.manual;

import io.coordkit.Coordkit;
import io.coordkit.ServiceAccess;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantSteps;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.saga.GuardedSagaParticipant;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The Java of docs/guides/saga-participants.md. */
abstract class SagaParticipantExample {
    static final ParticipantType<String, String> PAYMENTS = ParticipantType.of("payments", Codec.text(), Codec.text());

    abstract String charge(Connection connection, String price) throws SQLException;

    abstract void refund(Connection connection, @Nullable String receipt) throws SQLException;

    Coordkit serve(DataSource paymentsDb, ServiceAccess access) {
        ParticipantSteps<String, String> steps = GuardedSagaParticipant.steps(
                (step, price) -> charge(step.connection(), price),
                (step, price, receipt) -> refund(step.connection(), receipt));
        Coordkit payments = Coordkit.on(paymentsDb)
                .serve(PAYMENTS, steps)
                .listen(new InetSocketAddress(8081), access)
                .open();
        return payments;
    }
}
