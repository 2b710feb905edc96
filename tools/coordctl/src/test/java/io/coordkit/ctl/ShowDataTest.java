package io.coordkit.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.Coordkit;
import io.coordkit.ctl.TxnShop.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The options by which {@code show} prints and saves the application's own data. */
class ShowDataTest {
    @ParameterizedTest
    @EnumSource(Store.class)
    void inputsAndMessages_arePrintedOnRequest(Store store) throws SQLException {
        try (SagaShop shop = new SagaShop(store.create())) {
            shop.stuck(shop.checkout, "a", "pay");
            String id = shop.blocked("k", "{\"to\":\"\\u202eada\",\"cents\":19.990}");

            assertThat(shop.ctl("saga", "show", "a").out())
                    .startsWith("cause:")
                    .contains("add --data")
                    .doesNotContain(TxnShop.PAYLOAD);
            assertThat(shop.ctl("saga", "show", "a", "--data").out()).contains("input (9 bytes):\n  | card 4111\n");
            assertThat(shop.ctl("saga", "show", "a", "--data", "-o", "json").out())
                    .contains("\"data\":[{\"name\":\"input\",\"size\":9,\"form\":\"text\",\"text\":\"card 4111\"}");
            shop.ctl("message", "skip", id, "--reason=x").expect(ExitCode.DONE);
            assertThat(shop.ctl("message", "show", id, "--data").out())
                    .contains("  |   \"to\" : \"\\u202eada\",\n  |   \"cents\" : 19.990\n");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void requests_areReadFromEachKindOfLog(boolean isInFiles, @TempDir Path folder) {
        TxnShop shop = new TxnShop().with("tcc", isInFiles ? folder.toUri().toString() : Store.H2.create());
        try (Coordkit kit = shop.start()) {
            shop.stuck(kit, "order", "stock");
        }

        assertThat(shop.ctl("txn", "show", "order", "--data")
                        .expect(ExitCode.DONE)
                        .out())
                .contains("request of branch 2 (stock) (9 bytes):\n  | card 4111\n");
    }

    @Test
    void bytes_goToANewPrivateFile_andNeverToTheTerminal(@TempDir Path folder) throws SQLException, IOException {
        try (SagaShop shop = new SagaShop(Store.H2.create())) {
            String id = shop.send("nobody", "k", "\u001b[2J");

            assertThat(shop.ctl("message", "show", id, "--data").out())
                    .contains("--save-data")
                    .doesNotContain("[2J");
            shop.ctl("message", "show", id, "--save-data=" + folder).expect(ExitCode.DONE);

            Path file = folder.resolve("1-message.bin");
            assertThat(file).hasContent("\u001b[2J");
            assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
            assertThat(shop.ctl("message", "show", id, "--save-data=" + folder)
                            .expect(ExitCode.FAILED)
                            .err())
                    .contains("new or empty folder");
        }
    }
}
