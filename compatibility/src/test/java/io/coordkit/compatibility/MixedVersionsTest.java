package io.coordkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.coordkit.Coordkit;
import io.coordkit.internal.ModuleVersions;
import io.coordkit.outbox.Inbox;
import io.coordkit.testkit.ChildJvm;
import io.coordkit.testkit.Patiently;
import io.coordkit.txn.Codec;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.tcc.TccSteps;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An application's build has kept some modules of an earlier release. */
@Tag("compatibility")
class MixedVersionsTest {
    private static final Set<String> KEPT = Set.of("sql-client", "txn-core", "txn-tcc");
    private static final Set<String> USERS_OF_SQL_CLIENT = Set.of(
            "sql-client", "lock-sql", "id-store-sql", "txn-core", "txn-tcc", "txn-2pc", "txn-saga", "txn-outbox");
    private static final String COMMITTED = "Committed[";
    private static final String RECEIVED = "Received the message";

    @TempDir
    private Path folder;

    static final class Application {
        private Application() {}

        public static void main(String[] arguments) throws InterruptedException, SQLException {
            ParticipantType<String, Void> stock = ParticipantType.of("stock", Codec.text());
            try (Coordkit kit = Coordkit.on(JdbcConnectionPool.create("jdbc:h2:mem:shop;WRITE_DELAY=0", "", ""))
                    .participant(
                            stock,
                            TccSteps.of((step, name) -> null, (step, name, none) -> {}, (step, name, none) -> {}))
                    .open()) {
                System.out.println(kit.tcc().begin("order-1").run(tx -> tx.call(stock, "book")));
                Inbox inbox = kit.inbox("mail");
                if (kit.outbox().inTransaction(connection -> inbox.once(connection, "mail-1", same -> {}))) {
                    System.out.println(RECEIVED);
                }
            }
        }
    }

    @BeforeAll
    static void needsJars() {
        assumeTrue(ModuleVersions.release().isPresent(), "The modules are not packaged as jars");
    }

    @ParameterizedTest
    @ValueSource(strings = {Released.THIRD, Released.FIFTH, Released.SIXTH})
    void jarsThatDoNotLink_failTheStartupWithTheirNames(String release) throws Exception {
        assertThat(run(release, KEPT))
                .contains("ConfigurationException", "cannot work together", current())
                .containsPattern("Release [^:]*: sql-client.jar, txn-core.jar, txn-tcc.jar\\.")
                .doesNotContain(COMMITTED, "NoClassDefFoundError");
    }

    @ParameterizedTest
    @ValueSource(strings = {Released.SIXTH, Released.SEVENTH})
    void aReleasedInbox_worksWithTheCurrentSqlClient(String release) throws Exception {
        assertThat(run(release, Set.of("txn-outbox"))).contains("txn-outbox.jar", RECEIVED);
    }

    @ParameterizedTest
    @ValueSource(strings = {Released.SIXTH, Released.SEVENTH})
    void jarsThatLink_workWithOneWarning(String release) throws Exception {
        assertThat(run(release, USERS_OF_SQL_CLIENT))
                .containsOnlyOnce("come from different releases")
                .contains(current(), COMMITTED)
                .contains(USERS_OF_SQL_CLIENT.stream()
                        .map(module -> module + ".jar")
                        .toList());
    }

    private static String current() {
        String version = Coordkit.class.getPackage().getImplementationVersion();
        return "Release " + (Released.ALL.size() + 1) + " (" + version + "): coord-api-" + version + ".jar";
    }

    private String run(String release, Set<String> kept) throws Exception {
        Path output = folder.resolve("output");
        try (ChildJvm application =
                ChildJvm.startOn(Released.classPath(release, kept::contains), Application.class, output)) {
            Patiently.await("the end of the application", Duration.ofMinutes(2), () -> !application.isAlive());
        }
        return Files.readString(output);
    }
}
