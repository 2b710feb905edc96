package io.coordkit.entities;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.id.IdGenerator;
import io.coordkit.spring.Libraries;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.ConfigurableApplicationContext;

@Isolated("MyBatis-Plus keeps the generator in a static field")
@Tag("slow")
@Tag("extended")
class FilledTablesTest {
    @ParameterizedTest
    @CsvSource({"JPA, 9501", "MYBATIS, 10001"}) // only MyBatis-Plus has the vouchers, whose keys are text
    void aNewSequence_continuesAboveTheRowsOfAMigration(Libraries library, long first) {
        try (ConfigurableApplicationContext application =
                Accounting.start(Libraries.only(library, Libraries.FLYWAY), "coordkit.ids.event.window=1s")) {
            assertThat(application.getBean("invoiceIds", IdGenerator.class).next())
                    .isEqualTo(first);
        }
    }
}
