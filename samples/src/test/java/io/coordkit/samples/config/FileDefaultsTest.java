package io.coordkit.samples.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.samples.service.StartupException;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Files as people save them. */
class FileDefaultsTest {
    private static final long SEED = 4711;

    @TempDir
    private Path directory = Path.of("unset");

    @Command(name = "shop")
    private static final class Shop {
        @Option(names = "--port")
        private int port = 1;

        @Option(names = "--db-file")
        private String file = "default";
    }

    private Shop read(Charset charset, String text) throws IOException {
        return read(Files.writeString(directory.resolve("shop.properties"), text, charset));
    }

    private static Shop read(Path file) {
        Shop shop = new Shop();
        CommandLine cli = new CommandLine(shop);
        Configuration.of(cli.getCommandSpec(), Map.of(), "--config=" + file).close();
        cli.parseArgs();
        return shop;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "port=7005\ndb-file=Zoë",
                "\uFEFFport=7005\r\ndb-file = Zoë\r\n",
                "  port  :  7005  \ndb-file\tZo\\u00eb",
                "\uFEFF# C:\\users\\\n\n!another\nport=\u00A07005\u00A0\ndb-file=Zoë"
            })
    void anyFormOfALine_isRead(String text) throws IOException {
        Shop shop = read(UTF_8, text);

        assertThat(shop.port).isEqualTo(7005);
        assertThat(shop.file).isEqualTo("Zoë");
    }

    @Test
    void valueWithSeparatorsAndDoubledBackslashes_isRead() throws IOException {
        assertThat(read(UTF_8, "db-file: jdbc:mysql://h/db?a=b").file).isEqualTo("jdbc:mysql://h/db?a=b");
        assertThat(read(UTF_8, "db-file=C:\\\\data\\\\new").file).isEqualTo("C:\\data\\new");
    }

    @ParameterizedTest
    @CsvSource({
        "prot=7001, line 1 sets no option",
        "port=1|db-password=hunter2, line 2 sets no option",
        "port=1|hunter2, line 2 sets no option",
        "config=hunter2, line 1 sets no option",
        "port=1|\uFEFFdb-file=hunter2, line 2 sets no option",
        "port=, line 1 has no value for 'port'",
        "port=1|db-file=2|port=3, line 3 sets 'port' again",
        "db-file=C:\\hunter2\\new, line 1 has a single backslash",
        "db-file=C:\\users\\hunter2, line 1 has a single backslash",
        "db-file=hunter2\\|port=1, line 1 has a single backslash",
        "db-file=\"hunter2\", line 1 has quotes",
    })
    void mistake_isRefusedByItsLine_withoutItsText(String text, String message) {
        assertThatThrownBy(() -> read(UTF_8, text.replace('|', '\n')))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll("shop.properties", message)
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void otherKindsOfFile_areRefusedWithTheCause() {
        for (String charset : List.of("UTF-16", "UTF-16LE", "windows-1252")) {
            String text = charset.startsWith("UTF") ? "port=1" : "db-file=Zoë";
            assertThatThrownBy(() -> read(Charset.forName(charset), text)).hasMessageContaining("save it as UTF-8");
        }
        assertThatThrownBy(() -> read(directory)).hasMessageContaining("is not a file");
        assertThatThrownBy(() -> read(directory.resolve("missing"))).hasMessageContaining("does not exist");
    }

    @Test
    void randomValue_isReadAsPropertiesStoresIt_andARandomLineCausesNoOtherFailure() throws IOException {
        Random random = new Random(SEED);
        String alphabet = "\\\\un0:=#! \"é";
        for (int round = 0; round < 200; round++) {
            StringBuilder text = new StringBuilder();
            random.ints(random.nextInt(8), 0, alphabet.length()).forEach(at -> text.append(alphabet.charAt(at)));
            Properties properties = new Properties();
            properties.setProperty("db-file", "a" + text + "z");
            StringWriter stored = new StringWriter();
            properties.store(stored, null);

            assertThat(read(UTF_8, stored.toString()).file).isEqualTo("a" + text + "z");
            try {
                assertThat(read(UTF_8, text.toString()).file).isEqualTo("default");
            } catch (StartupException e) {
                assertThat(e).hasMessageContaining("line 1 ");
            }
        }
    }
}
