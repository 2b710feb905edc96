package io.coordkit.compatibility;

import static io.coordkit.compatibility.Bookshop.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.contentOf;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.ConfigurationException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitSetup;
import io.coordkit.saga.KeyGuarantee;
import io.coordkit.saga.Saga;
import io.coordkit.saga.SagaStep;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Several services have the same saga and the same destination. */
@Tag("slow")
class SharedTablesTest {
    /** Uses only the API of the fourth release. */
    static final class Worker {
        final List<String> keys = new CopyOnWriteArrayList<>();
        final Saga<String> saga = payment(1);

        /** The argument is a JDBC URL. Places an order when it gets a line. */
        public static void main(String[] arguments) throws IOException, SQLException, InterruptedException {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(arguments[0]);
            Worker worker = new Worker();
            try (Coordkit kit = worker.on(pool).name("old").open()) {
                System.out.println("ready to order");
                worker.order(kit, "order-" + System.in.read());
            }
            System.exit(0);
        }

        Saga<String> payment(int version) {
            return Saga.named("payment", version, Codec.text())
                    .pivot(SagaStep.outside(
                            "charge", KeyGuarantee.repeatsAnswers(Duration.ofDays(1)), (step, input) -> {
                                keys.add(step.key());
                            }));
        }

        CoordkitSetup on(DataSource pool) {
            return Coordkit.on(pool).saga(saga).destination("mail", message -> keys.add(message.id()));
        }

        void order(Coordkit kit, String id) throws SQLException, InterruptedException {
            kit.outbox().inTransaction(connection -> {
                kit.sagas().start(connection, saga, id, "10 euros");
                return kit.outbox().send(connection, "mail", id, new byte[0]);
            });
            kit.awaitIdle(PATIENCE);
        }
    }

    private final Worker worker = new Worker();

    private static void assertRefused(CoordkitSetup setup, String what) {
        assertThatThrownBy(setup::open)
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("both have the " + what);
    }

    @ParameterizedTest
    @EnumSource
    void onNewTables_anotherServiceIsRefused_whileTheFirstRuns(Database kind) {
        try (Bookshop database = new Bookshop(kind)) {
            DataSource pool = database.pool;
            Coordkit shop = worker.on(pool).name("shop").open();
            try (shop) {
                assertRefused(Coordkit.on(pool).name("billing").saga(worker.payment(2)), "saga 'payment'");
                assertRefused(
                        worker.on(pool).name("billing").set("coordkit.sagas.other-services", "share"),
                        "destination 'mail'");
                worker.on(pool).open().close();
            }
            worker.on(pool).name("store").open().close();
        }
    }

    @Test
    @Tag("compatibility")
    void onTablesOfTheRelease_oldAndNewServicesShareTheWork_unlessOneRefuses(@TempDir Path folder) throws Exception {
        Path output = folder.resolve("output");
        try (Bookshop database = new Bookshop(Database.POSTGRESQL);
                ChildJvm old = ChildJvm.startOn(
                        Released.classPath(Released.FOURTH), Worker.class, output, database.pool.getJdbcUrl())) {
            Patiently.await(
                    "the old service",
                    PATIENCE,
                    () -> contentOf(output.toFile()).contains("ready to order"));
            try (Coordkit api = worker.on(database.pool).name("api").open();
                    Coordkit jobs = worker.on(database.pool).name("jobs").open()) {
                worker.order(api, "order-1");
                worker.order(jobs, "order-2");
                old.tell("");
                assertThat(old.waitFor(PATIENCE)).hasValue(0);

                assertRefused(
                        worker.on(database.pool).name("api").set("coordkit.sagas.other-services", "refuse"), "saga");
                assertRefused(
                        worker.on(database.pool).name("api").set("coordkit.outbox.other-services", "refuse"),
                        "destination");
            }
        }
    }

    @Test
    void unnamedServices_sendDifferentKeys_forEqualSagasAndMessages() throws Exception {
        for (int service = 0; service < 2; service++) {
            try (Bookshop database = new Bookshop(Database.H2);
                    Coordkit kit = worker.on(database.pool).open()) {
                worker.order(kit, "order-1");
            }
        }
        assertThat(worker.keys).hasSize(4).doesNotHaveDuplicates();
    }
}
