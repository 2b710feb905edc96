package io.coordkit.config.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CredentialsTest {
    private static final String PASSWORD = " s3cr\u00e9t ";

    @TempDir
    private Path folder = Path.of("unset");

    private Credentials from(Path file) {
        return Credentials.of(new Settings("locks.", Map.of("password-file", file.toString())), "", "shop", "");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void passwordFile_isReadAsEditorsSaveIt(String charset) throws IOException {
        for (String end : List.of("", "\n", "\r\n\r\n")) {
            Path file = Files.writeString(folder.resolve("pw"), "\uFEFF" + PASSWORD + end, Charset.forName(charset));
            assertThat(from(file).password()).contains(PASSWORD);
        }
    }

    @Test
    void passwordFile_isReadForEachLogin_andTheLastPasswordBridgesAGap() throws IOException {
        Path file = Files.writeString(folder.resolve("pw"), "first");
        Credentials credentials = from(file);
        Files.writeString(file, "second\n");
        assertThat(credentials.password()).contains("second");
        Files.writeString(file, "");
        assertThat(credentials.password()).contains("second");
        Files.delete(file);
        assertThat(credentials.password()).contains("second");
        assertThat(credentials.user()).contains("shop");
    }

    @Test
    void unusableFile_isRefusedWithTheCause_andWithoutASecret() throws IOException {
        Map.of(
                        folder.resolve("s3cr"), "cannot be read",
                        Files.writeString(folder.resolve("a"), "\n"), "is empty",
                        Files.writeString(folder.resolve("b"), "s3cr\nmore"), "several lines",
                        Files.writeString(folder.resolve("c"), PASSWORD, StandardCharsets.ISO_8859_1), "UTF-8",
                        Files.writeString(folder.resolve("d"), "s3cr".repeat(20_000)), "more than")
                .forEach((file, cause) -> assertThatThrownBy(() -> from(file))
                        .isInstanceOf(ConfigurationException.class)
                        .hasMessageContainingAll("locks.password-file", cause)
                        .hasMessageNotContaining("s3cr"));
    }

    @Test
    void accountThatIsGivenTwice_isRefused() {
        Settings settings = new Settings("ids.", Map.of("worker-user", "shop", "worker-password", "s3cr"));
        assertThat(Credentials.of(settings, "worker-", "shop", null).password()).contains("s3cr");
        assertThatThrownBy(() -> Credentials.of(settings, "worker-", "other", null))
                .hasMessageContaining("ids.worker-user");
        assertThatThrownBy(() -> Credentials.of(settings, "worker-", null, "s3cr"))
                .hasMessageContaining("ids.worker-password")
                .hasMessageNotContaining("s3cr");
    }
}
