package io.coordkit.tenants;

import io.coordkit.StepHook;
import io.coordkit.outbox.Message;
import io.coordkit.outbox.Outbox;
import io.coordkit.txn.Codec;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import javax.sql.DataSource;
import org.slf4j.MDC;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** The code of docs/guides/tenants.md. */
class TenantsExample {
    static final ThreadLocal<String> TENANT = ThreadLocal.withInitial(() -> "public");

    /** All requests and inputs implement this interface. */
    interface OfTenant {
        String tenant();
    }

    @Bean
    StepHook tenantHook() {
        return (call, work) -> {
            String tenant = call.input() instanceof Message message
                    ? message.headers().get("tenant")
                    : ((OfTenant) call.input()).tenant();
            TENANT.set(Objects.requireNonNull(tenant, "The tenant is missing"));
            MDC.put("tenant", tenant);
            work.run();
            TENANT.remove();
        };
    }

    static String sendMail(Outbox outbox, String text) {
        return outbox.withHeaders(Map.of("tenant", TENANT.get())).send("mail", null, Codec.text(), text);
    }

    /** Gives each connection its tenant, in a setting of PostgreSQL such as {@code app.tenant} or {@code search_path}. */
    static class TenantDataSource extends DelegatingDataSource {
        private final String setting;

        TenantDataSource(DataSource pool, String setting) {
            super(pool);
            this.setting = setting;
        }

        @Override
        public Connection getConnection() throws SQLException {
            Connection connection = super.getConnection();
            try (var statement = connection.prepareStatement("SELECT set_config(?, ?, false)")) {
                statement.setString(1, setting);
                statement.setString(2, TENANT.get());
                statement.execute();
                return connection;
            } catch (SQLException e) {
                connection.close();
                throw e;
            }
        }
    }
}
