package io.coordkit.internal.logging;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.ConfigurationException;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogTextTest {
    @ParameterizedTest
    @CsvSource({
        "PT0S, 0 s",
        "PT0.00025S, 0.25 ms",
        "PT0.123456S, 123 ms",
        "PT20.276999S, 20.276 s",
        "PT30S, 30 s",
        "PT90S, 90 s",
        "PT5M, 5 min",
        "PT48H, 48 h",
        "PT-1.5S, -1.5 s"
    })
    void duration_hasAUnit(Duration time, String text) {
        assertThat(LogText.duration(time)).isEqualTo(text);
    }

    @Test
    void excerpt_hasAtMost100Characters_andNoPartOfAPassword() {
        assertThat(LogText.excerpt("x".repeat(100))).isEqualTo("x".repeat(100));
        assertThat(LogText.excerpt("x".repeat(5_000_000))).isEqualTo("x".repeat(97) + "...");
        assertThat(LogText.excerpt("redis://app:" + "hush".repeat(50) + "@cache"))
                .startsWith("redis://***@cache");
    }

    @Test
    void escape_keepsTextOnItsLine() {
        assertThat(LogText.escape("user\n12:00:00 ERROR forged")).isEqualTo("user\\n12:00:00 ERROR forged");
        assertThat(LogText.escape("\u001b[2J\r\u0085\u2028\u202egnp.exe"))
                .isEqualTo("\\u001b[2J\\u000d\\u0085\\u2028\\u202egnp.exe");
        assertThat(LogText.escape("Straße 4711 \uD83D\uDE00 {a}/b")).isEqualTo("Straße 4711 \uD83D\uDE00 {a}/b");
    }

    @Test
    void escape_leavesNoLineEndInAnyText() {
        Random random = new Random(4711);
        for (int i = 0; i < 2_000; i++) {
            String text = random.ints(random.nextInt(20), 0, 0x2100)
                    .collect(StringBuilder::new, (all, c) -> all.append((char) c), StringBuilder::append)
                    .toString();
            String escaped = LogText.escape(text);
            assertThat(escaped.lines().count()).isEqualTo(text.isEmpty() ? 0 : 1);
            assertThat(escaped.codePoints()).noneMatch(Character::isISOControl);
            assertThat(LogText.escape(escaped)).isEqualTo(escaped);
        }
    }

    @Test
    void brief_hasTheFirstLineOrTheClass() {
        assertThat(LogText.brief(new IllegalStateException())).isEqualTo("IllegalStateException");
        assertThat(LogText.brief(new IllegalStateException("refused\nstate: {...}")))
                .isEqualTo("refused");
        assertThat(LogText.brief(new IllegalStateException("x".repeat(10_000)))).hasSizeLessThan(400);
    }

    @Test
    void messageOfCoordkitException_isOneLine() {
        assertThat(new ConfigurationException("refused:\n\n  no \u001b[1mroute"))
                .hasMessage("refused: no \\u001b[1mroute");
    }
}
