package io.coordkit.console.internal.section;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.console.internal.section.ShownValue.Form;
import io.coordkit.txn.Payload;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShownValueTest {
    private static ShownValue of(String text) {
        return ShownValue.of(Payload.of(text.getBytes(UTF_8)));
    }

    @Test
    void json_isIndented_andKeepsEveryDigitAndProperty() {
        assertThat(of("{\"id\":12345678901234567890123,\"a\":[19.990],\"a\":\"\\u00e4\"}")
                        .text())
                .isEqualTo("{\n  \"id\" : 12345678901234567890123,\n  \"a\" : [\n    19.990\n  ],\n  \"a\" : \"ä\"\n}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "17", "two\r\nlines", "{\"a\":1} rest", "{}{}", "{\"a\":", "password=x"})
    void otherText_staysAsItIs(String text) {
        assertThat(of(text)).returns(Form.TEXT, ShownValue::form).returns(text, ShownValue::text);
    }

    @Test
    void deepJson_doesNotGrow() {
        String deep = "[".repeat(500) + "1,".repeat(100_000) + "1" + "]".repeat(500);
        assertThat(of(deep).text()).hasSameSizeAs(deep);
    }

    @Test
    void malformedTextAndProtobuf_areBytes() {
        assertThat(ShownValue.of(Payload.of(new byte[] {'a', -1})).form()).isEqualTo(Form.BYTES);
        assertThat(of("\b\u0001").form()).isEqualTo(Form.BYTES);
    }

    @Test
    void damagedJson_losesNothingButSpaces() {
        String whole = "{\"a\":[1,2.50,{\"b\":null}],\"c\":\"text\",\"d\":true}";
        Random random = new Random(1);
        for (int round = 0; round < 2_000; round++) {
            StringBuilder damaged = new StringBuilder(whole);
            damaged.setCharAt(random.nextInt(whole.length()), whole.charAt(random.nextInt(whole.length())));
            assertThat(of(damaged.toString()).text()).isEqualToIgnoringWhitespace(damaged);
        }
    }
}
