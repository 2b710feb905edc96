package examples.quarkus;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.jta.Jta;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.txn.Codec;
import io.quarkus.logging.Log;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.Startup;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import jakarta.transaction.TransactionManager;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import javax.sql.DataSource;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;

/** Opens Coordkit when the application starts, and closes it when the application ends. */
class CoordkitProducer {
    @Produces
    @Singleton
    @Startup
    Coordkit open(
            DataSource pool,
            TransactionManager transactions,
            Seats seats,
            Wallets wallets,
            Saga<Long> ticketing,
            Mails mails) {
        return Coordkit.on(Jta.dataSource(pool, transactions))
                .name("box-office")
                .settings(settings())
                .participant(Seats.TYPE, seats)
                .participant(Wallets.TYPE, wallets)
                .saga(ticketing)
                .destination("mail", mails)
                .open();
    }

    void close(@Observes ShutdownEvent event, Coordkit kit) {
        kit.close();
    }

    @Produces
    @Singleton
    Saga<Long> ticketing(Bookings bookings) {
        SagaStep<Long, String> print = SagaStep.outside(
                "print",
                KeyGuarantee.repeatsAnswers(Duration.ofDays(1)), // what the printer promises about step.key()
                Codec.text(),
                (step, id) -> "ticket-" + id, // a real step calls the printer, and sends step.key()
                (step, id, ticket) -> Log.infof("The ticket %s is void", ticket));
        SagaStep<Long, Void> issue = SagaStep.local("issue", (step, id) -> bookings.issue(id, step.result(print)));
        return Saga.named("ticketing", 1, Bookings.ID).step(print).then(issue);
    }

    private static CoordkitConfig settings() {
        Config config = ConfigProvider.getConfig();
        Map<String, String> values = new HashMap<>();
        for (String key : config.getPropertyNames()) {
            if (key.startsWith("coordkit.")) {
                config.getOptionalValue(key, String.class).ifPresent(value -> values.put(key, value));
            }
        }
        return CoordkitConfig.fromMap(values);
    }
}
