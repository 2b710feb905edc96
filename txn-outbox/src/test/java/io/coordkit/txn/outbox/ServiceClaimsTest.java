package io.coordkit.txn.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.ConfigurationException;
import io.coordkit.jdbc.internal.claims.ServiceClaims;
import io.coordkit.jdbc.internal.claims.ServiceClaims.Others;
import io.coordkit.outbox.Outbox;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Several services have destinations on the same tables. */
@Tag("extended")
class ServiceClaimsTest {
    private final Deque<Runnable> opened = new ArrayDeque<>();
    private final Warnings warnings = new Warnings(ServiceClaims.class);

    @AfterEach
    void close() {
        opened.forEach(Runnable::run);
        warnings.close();
    }

    private HikariDataSource pool(String url) {
        HikariDataSource pool = Database.pool(url, config -> {});
        opened.push(pool::close);
        return pool;
    }

    private Outbox open(DataSource pool, String service, Others... others) {
        Outbox outbox = SqlOutbox.builder(pool)
                .service(new ServiceClaims.Service(
                        Optional.of(service), Stream.of(others).findFirst()))
                .open();
        opened.push(outbox::close);
        return outbox;
    }

    private static boolean gets(Outbox outbox, String destination) {
        try {
            outbox.deliverTo(destination, message -> {});
            return true;
        } catch (ConfigurationException e) {
            assertThat(e)
                    .hasMessageContainingAll("destination '" + destination + "'", "coordkit.outbox.other-services");
            return false;
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"H2", "MARIADB", "POSTGRESQL"})
    void onlyTheSameDestinationUnderAnotherName_isRefused_alsoWhileItsServiceIsDown(Database database) {
        DataSource pool = pool(database.create());
        List<Outbox> shops = List.of(open(pool, "shop"), open(pool, "shop"));
        Outbox billing = open(pool, "billing");
        assertThat(shops).allMatch(shop -> gets(shop, "mail"));
        assertThat(gets(open(pool, "default", Others.REFUSE), "mail")).isTrue();
        assertThat(gets(billing, "Mail")).isTrue();

        shops.forEach(Outbox::close);
        assertThat(gets(billing, "mail")).isFalse();
        assertThat(gets(open(pool, "shop"), "mail")).isTrue();

        assertThat(gets(open(pool, "billing", Others.SHARE), "mail")).isTrue();
        assertThat(gets(billing, "mail")).isTrue();
        assertThat(gets(open(pool, "shop"), "mail")).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"H2", "MARIADB", "POSTGRESQL"})
    void ofTwoServicesThatStartTogether_oneGetsTheDestination(Database database) {
        DataSource pool = pool(database.create());
        Outbox shop = open(pool, "shop");
        Outbox billing = open(pool, "billing");
        for (String name : List.of("mail", "post", "fax")) {
            CompletableFuture<Boolean> other = CompletableFuture.supplyAsync(() -> gets(shop, name));
            assertThat(gets(billing, name)).isNotEqualTo(other.join());
        }
    }

    @Test
    void theClaimOfAnEarlierRelease_countsUntilItsLeaseEnds() {
        DataSource pool = pool(Database.H2.create());
        Outbox billing = open(pool, "billing");
        Database.run(
                pool, "INSERT INTO coordkit_outbox_claim VALUES ('a', 'mail', 'shop', 9e15), ('a', 'fax', 'shop', 1)");

        assertThat(gets(billing, "mail")).isFalse();
        assertThat(gets(billing, "fax")).isTrue();
    }

    @Test
    void servicesThatShare_stillKeepOthersAway() {
        DataSource pool = pool(Database.H2.create());
        assertThat(List.of("api", "worker")).allMatch(name -> gets(open(pool, name, Others.SHARE), "mail"));
        assertThat(gets(open(pool, "billing"), "mail")).isFalse();
    }

    @Test
    void withoutTheTable_aServiceStartsAndWarns_unlessTheSettingRefuses() {
        HikariDataSource owner = pool(Database.H2.create());
        open(owner, "shop").close();
        Database.run(
                owner,
                "DROP TABLE coordkit_outbox_claim; CREATE USER app PASSWORD '';"
                        + " GRANT SELECT, INSERT, UPDATE, DELETE ON SCHEMA public TO app");
        DataSource pool = pool(owner.getJdbcUrl().replaceFirst(";.*", ";USER=app"));

        assertThat(gets(open(pool, "shop"), "mail")).isTrue();
        warnings.await("cannot check", "R__coordkit_txn_outbox_002.sql");
        assertThatThrownBy(() -> open(pool, "shop", Others.REFUSE).deliverTo("mail", message -> {}))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("R__coordkit_txn_outbox_002.sql");
    }
}
