package io.coordkit.entities;

import com.baomidou.mybatisplus.annotation.TableId;
import com.baomidou.mybatisplus.annotation.TableName;
import com.baomidou.mybatisplus.core.incrementer.IdentifierGenerator;
import com.baomidou.mybatisplus.core.mapper.BaseMapper;
import io.coordkit.hibernate.GeneratedId;
import io.coordkit.id.IdGenerator;
import io.coordkit.spring.Libraries;
import io.coordkit.spring.MyBatisPlusIds;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.UUID;
import org.apache.ibatis.annotations.Mapper;
import org.flywaydb.core.api.migration.BaseJavaMigration;
import org.flywaydb.core.api.migration.Context;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** An application with entities of Hibernate and of MyBatis-Plus, whose tables come from Flyway. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import(Accounting.V1__Tables.class)
class Accounting {

    /** Starts it on a new database. The properties choose the libraries and the IDs. */
    static ConfigurableApplicationContext start(String... properties) {
        return new SpringApplicationBuilder(Accounting.class)
                .web(WebApplicationType.NONE)
                .properties(
                        Libraries.only(Libraries.JPA, Libraries.FLYWAY, Libraries.MYBATIS),
                        "spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0",
                        "coordkit.ids.event.type=snowflake",
                        "coordkit.ids.event.worker-store=app:database",
                        "coordkit.ids.event.epoch=2010-11-04T01:42:54.657Z",
                        "coordkit.ids.invoice.type=segment",
                        "coordkit.ids.invoice.store=app:database")
                .properties(properties)
                .run();
    }

    @Bean
    IdentifierGenerator entityIds(@Qualifier("event") IdGenerator others, @Qualifier("invoice") IdGenerator invoices) {
        return MyBatisPlusIds.using(others).with(InvoiceRow.class, invoices).with(VoucherRow.class, invoices);
    }

    @SuppressWarnings("IdentifierName") // Flyway reads the version from the name
    static class V1__Tables extends BaseJavaMigration {
        @Override
        public void migrate(Context context) throws SQLException {
            try (Statement statement = context.getConnection().createStatement()) {
                statement.execute("CREATE TABLE invoice (id BIGINT PRIMARY KEY)");
                statement.execute("INSERT INTO invoice VALUES (9500)");
                statement.execute("CREATE TABLE receipt (id BIGINT PRIMARY KEY)");
                statement.execute("CREATE TABLE voucher (id VARCHAR(32) PRIMARY KEY)");
                statement.execute("INSERT INTO voucher VALUES '', '999', '10000', 'x99999', '1742000000000000001'");
            }
        }
    }

    @Entity(name = "invoice")
    static class Invoice {
        @Id
        @GeneratedId("invoice")
        @Nullable
        Long id;
    }

    /** Has the annotation on its getter, and a primitive ID. */
    @Entity(name = "receipt")
    static class Receipt {
        private long id;

        @Id
        @GeneratedId(value = "event", keepAssigned = true)
        long getId() {
            return id;
        }

        void setId(long id) {
            this.id = id;
        }
    }

    @TableName("invoice")
    static class InvoiceRow {
        @TableId
        @Nullable
        Long id;
    }

    @TableName("receipt")
    static class ReceiptRow {
        @TableId
        @Nullable
        Long id;
    }

    @TableName("receipt")
    static class SmallRow {
        @TableId
        @Nullable
        Integer id;
    }

    @TableName("voucher")
    static class VoucherRow {
        @TableId
        @Nullable
        String id;
    }

    @Mapper
    interface VoucherRows extends BaseMapper<VoucherRow> {}

    @Mapper
    interface InvoiceRows extends BaseMapper<InvoiceRow> {}

    @Mapper
    interface ReceiptRows extends BaseMapper<ReceiptRow> {}

    @Mapper
    interface SmallRows extends BaseMapper<SmallRow> {}
}
