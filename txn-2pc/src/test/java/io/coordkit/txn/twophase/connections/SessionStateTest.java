package io.coordkit.txn.twophase.connections;

import static io.coordkit.txn.twophase.TestShop.insert;
import static io.coordkit.txn.twophase.TestShop.run;
import static io.coordkit.txn.twophase.TestShop.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TwoPhase.TwoPhaseBody;
import io.coordkit.txn.twophase.TestShop;
import io.coordkit.txn.twophase.TestShop.Kind;
import io.coordkit.txn.twophase.XaDatabase;
import io.coordkit.txn.twophase.XaSources;
import java.util.List;
import java.util.UUID;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a body changes in its database session does not reach the next branch, or the rows of Coordkit. */
class SessionStateTest {

    private static TwoPhase withOneConnection(TestShop shop) {
        return shop.open(shop.builder(XaDatabase.of("shop", shop.source()).withMaxConnections(1), false));
    }

    private static <T> T committed(TwoPhase coordinator, TwoPhaseBody<T> body) throws InterruptedException {
        return ((Outcome.Committed<T>) run(coordinator, UUID.randomUUID().toString(), body)).value();
    }

    private static String read(TwoPhase coordinator, String query) throws InterruptedException {
        return committed(
                coordinator,
                tx -> XaDatabase.jdbi(tx, "shop")
                        .withHandle(db -> db.select(query).mapTo(String.class).one()));
    }

    @ParameterizedTest
    @EnumSource
    void aChangeOfTheSession_doesNotReachTheNextBranch(Kind kind) throws Exception {
        List<String> changes = switch (kind) {
            case H2 -> List.of("SET @tenant = 'a'", "SELECT @tenant := 'a'");
            case MARIADB -> List.of("/* mine */ set @tenant = 'a'", "SELECT 'a' INTO @tenant");
            case POSTGRESQL -> List.of("SELECT 1; SET app.tenant = 'a'", "SELECT set_config('app.tenant', 'a', false)");
        };
        String tenant = kind == Kind.POSTGRESQL ? "current_setting('app.tenant', true)" : "@tenant";
        try (TestShop shop = new TestShop(kind)) {
            TwoPhase coordinator = withOneConnection(shop);
            for (String change : changes) {
                committed(coordinator, tx -> write(tx, change));
                assertThat(read(coordinator, "SELECT COALESCE(" + tenant + ", '')"))
                        .as(change)
                        .isEmpty();
            }
            committed(coordinator, tx -> {
                tx.connection("shop").setSchema(kind == Kind.H2 ? "INFORMATION_SCHEMA" : "information_schema");
                if (kind == Kind.MARIADB) {
                    tx.connection("shop").setCatalog("information_schema");
                }
                return "moved";
            });
            assertThat(read(coordinator, "SELECT COUNT(*) FROM item")).isEqualTo("0");
        }
    }

    @Test
    void aChangeForTheTransactionOnly_keepsTheConnection() throws Exception {
        try (TestShop shop = new TestShop(Kind.POSTGRESQL)) {
            TwoPhase coordinator = withOneConnection(shop);
            String before = read(coordinator, "SELECT pg_backend_pid()");
            committed(
                    coordinator,
                    tx -> write(
                            tx,
                            "SET LOCAL app.tenant = 'a'",
                            "SELECT set_config('app.tenant', 'a', true)",
                            "SELECT 1; UPDATE item\nSET id = 'set @x := 1'"));
            assertThat(read(coordinator, "SELECT pg_backend_pid()")).isEqualTo(before);
        }
    }

    @Test
    void aBodyThatGivesUpItsRoleOnMariaDb_isCommittedWithItsOutcome() throws Exception {
        try (TestShop shop = new TestShop(Kind.MARIADB)) {
            String name = shop.name();
            shop.execute(
                    "CREATE ROLE r" + name,
                    "GRANT ALL ON " + name + ".* TO r" + name,
                    "CREATE USER " + name + " IDENTIFIED BY 'test-only'",
                    "GRANT INSERT ON " + name + ".item TO " + name,
                    "GRANT r" + name + " TO " + name,
                    "SET DEFAULT ROLE r" + name + " FOR " + name);
            String url = shop.url().replaceFirst("user=\\w+(&password=[^&]*)?", "user=" + name + "&password=test-only");
            TwoPhase coordinator = shop.coordinator(XaSources.of(url), true);
            assertThat(run(coordinator, name, tx -> write(tx, "SET ROLE NONE", insert("a"))))
                    .isInstanceOf(Outcome.Committed.class);
        }
    }

    @Test
    void anAccountThatH2ShowsNoPreparedBranches_isRefused() {
        try (TestShop shop = new TestShop(Kind.H2)) {
            shop.execute("CREATE USER app PASSWORD 'test-only'", "GRANT ALTER ANY SCHEMA TO app");
            JdbcDataSource source = new JdbcDataSource();
            source.setURL(shop.url().replaceFirst(";.*", ""));
            source.setUser("app");
            source.setPassword("test-only");
            assertThatThrownBy(() -> shop.coordinator(source, false))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll("'shop'", "ADMIN");
        }
    }
}
