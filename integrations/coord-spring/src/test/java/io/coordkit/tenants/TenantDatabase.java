package io.coordkit.tenants;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.testkit.server.Servers;
import io.coordkit.txn.Codec;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A new database with the bookings of two tenants, and the application's pool for it. */
final class TenantDatabase implements AutoCloseable {
    static final List<String> TENANTS = List.of("north", "south");
    static final Duration MAX_WAIT = Duration.ofMinutes(1);

    final HikariDataSource pool = new HikariDataSource();
    final Separation separation;

    /** Sees the rows of all tenants. */
    private final JdbcTemplate superuser;

    enum Separation {
        COLUMN,
        SCHEMAS,
        ROW_SECURITY
    }

    record Guest(String tenant) implements TenantsExample.OfTenant {
        static final Codec<Guest> CODEC =
                Codec.of(guest -> guest.tenant().getBytes(UTF_8), bytes -> new Guest(new String(bytes, UTF_8)));
    }

    TenantDatabase(Separation separation) {
        this.separation = separation;
        String name = "tenants_" + UUID.randomUUID().toString().substring(0, 8);
        pool.setJdbcUrl(Servers.shared().postgreSql().createDatabase(name));
        pool.setMinimumIdle(1);
        superuser = new JdbcTemplate(new DriverManagerDataSource(pool.getJdbcUrl()));
        superuser.execute(
                "CREATE TABLE booking (id TEXT PRIMARY KEY, tenant TEXT DEFAULT current_setting('app.tenant', true))");
        if (separation == Separation.SCHEMAS) {
            TENANTS.forEach(tenant -> superuser.execute(
                    "CREATE SCHEMA %1$s CREATE TABLE booking (tenant TEXT DEFAULT '%1$s') INHERITS (public.booking)"
                            .formatted(tenant)));
        } else if (separation == Separation.ROW_SECURITY) {
            superuser.execute("""
                    CREATE ROLE %1$s; GRANT ALL ON SCHEMA public TO %1$s; GRANT ALL ON booking TO %1$s;
                    ALTER TABLE booking ENABLE ROW LEVEL SECURITY;
                    CREATE POLICY own ON booking USING (tenant = current_setting('app.tenant'))""".formatted(name));
            pool.setConnectionInitSql("SET ROLE " + name);
        }
    }

    /** Each row as its owner in the database and its ID. */
    List<String> bookings() {
        return superuser.query("SELECT concat(tenant, ' has ', id) FROM booking", (row, number) -> row.getString(1));
    }

    /** Asserts that each tenant has exactly its own bookings of these steps. */
    void assertBookings(String... steps) {
        assertThat(bookings())
                .containsExactlyInAnyOrderElementsOf(TENANTS.stream()
                        .flatMap(tenant -> Stream.of(steps).map(step -> tenant + " has " + tenant + " " + step))
                        .toList());
    }

    /** Holds all connections except the reserved ones, while the work starts and for a second more. */
    <T> T withoutConnections(Supplier<T> start) throws SQLException, InterruptedException {
        List<Connection> held = new ArrayList<>();
        try {
            while (held.size() < pool.getMaximumPoolSize() - 2) {
                held.add(pool.getConnection());
            }
            T started = start.get();
            Thread.sleep(1000); // time for a step that must not run
            return started;
        } finally {
            for (Connection each : held) {
                each.close();
            }
        }
    }

    @Override
    public void close() {
        pool.close();
    }
}
