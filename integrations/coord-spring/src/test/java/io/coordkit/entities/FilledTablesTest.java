package io.coordkit.entities;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.id.IdGenerator;
import io.coordkit.spring.Libraries;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.context.ConfigurableApplicationContext;

@Isolated("MyBatis-Plus keeps the generator in a static field")
@Tag("slow")
@Tag("extended")
class FilledTablesTest {
    @ParameterizedTest
    @EnumSource(names = {"JPA", "MYBATIS"})
    void aNewSequence_continuesAboveTheRowsOfAMigration(Libraries library) {
        try (ConfigurableApplicationContext application =
                Accounting.start(Libraries.only(library, Libraries.FLYWAY), "coordkit.ids.event.window=1s")) {
            assertThat(application.getBean("invoiceIds", IdGenerator.class).next())
                    .isEqualTo(9_501);
        }
    }
}
