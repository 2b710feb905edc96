package io.coordkit.txn.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.outbox.Message;
import io.coordkit.outbox.internal.MessageHeaders;
import io.coordkit.testkit.TestSize;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The limits and the encoding of headers. */
class MessageHeadersTest {
    @Test
    void anyHeaders_surviveTheirEncoding_whichIsOneWord() {
        Random random = new Random(TestSize.seed(MessageHeadersTest.class));
        for (int round = 0; round < TestSize.of(500, 20_000); round++) {
            Map<String, String> headers = new HashMap<>();
            for (int count = random.nextInt(33); count > 0; count--) {
                int end = random.nextBoolean() ? 0x100 : Character.MAX_CODE_POINT + 1;
                headers.put(
                        text(random.ints(random.nextInt(1, 9), '!', '~' + 1)),
                        text(random.ints(random.nextInt(15), 0, end)));
            }
            String encoded = MessageHeaders.encode(MessageHeaders.checked(headers));

            assertThat(encoded).matches("[!-~]*");
            assertThat(MessageHeaders.decode(encoded)).isEqualTo(headers);
        }
    }

    private static String text(IntStream codePoints) {
        return codePoints
                .filter(c -> Character.getType(c) != Character.SURROGATE)
                .mapToObj(Character::toString)
                .collect(Collectors.joining());
    }

    @Test
    void storedForm_neverChanges() {
        Map<String, String> headers = Map.of("a", "", "Type", "x y+\u00fc\n");
        assertThat(MessageHeaders.encode(MessageHeaders.checked(headers))).isEqualTo("Type=x+y%2B%C3%BC%0A&a=");
        assertThat(MessageHeaders.decode("a=&Type=x%20y%2b%c3%bc%0a")).isEqualTo(headers);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "a=1&", "a=1&a=2", "a=%", "a=%zz", "a=%ff", "a=\u20ac"})
    void malformedText_isRefused(String text) {
        assertThatThrownBy(() -> MessageHeaders.decode(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("name=value");
    }

    static Stream<Map<String, String>> outsideTheLimits() {
        return Stream.of(
                Map.of("Coordkit-Message-Id", "secret"),
                Map.of("TRACEPARENT", "secret"),
                Map.of("a\r\nb", "secret"),
                Map.of("", "secret"),
                Map.of("a".repeat(65), "secret"),
                Map.of("a", "secret\ud800"),
                Map.of("a", "secret" + "\u00fc".repeat(1_021)),
                Collections.singletonMap("a", null),
                IntStream.range(0, 33).boxed().collect(Collectors.toMap(String::valueOf, any -> "secret")));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("outsideTheLimits")
    void headersOutsideTheLimits_areRefused_withoutTheirValues(Map<String, String> headers) {
        assertThatThrownBy(() -> Message.of("m", "mail", null, new byte[0]).withHeaders(headers))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageNotContaining("secret");
    }
}
