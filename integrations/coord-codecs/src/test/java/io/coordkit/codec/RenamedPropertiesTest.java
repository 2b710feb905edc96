package io.coordkit.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.annotation.JsonAlias;
import io.coordkit.txn.PayloadReader;
import io.coordkit.txn.internal.ExactReader;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A renamed primitive property is rejected, and a class that has only grown or shrunk is not taken for one. */
class RenamedPropertiesTest {
    record Fee(int rate) {}

    record Paid(long cents, boolean inCash) {}

    record Payment(String id, @JsonAlias("price") long cents, List<Fee> fees, Map<String, Integer> counts) {
        public boolean isFree() {
            return id == null;
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"id":"a","amount":1900}                     | cents
            {"id":"a","money":{"cents":1900}}            | cents
            {"id":"a","cents":5,"fees":[{"cents":3}]}    | rate
            {"id":"a","cents":5,"coupon":"x"}            | ''
            {"id":"a"}                                   | ''
            {"id":"a","amount":0,"coupon":null}          | ''
            {"id":"a","cents":0,"coupon":"x"}            | ''
            {"id":"a","price":5,"fees":[{}]}             | ''
            {"id":"a","price":0,"coupon":"x"}            | ''
            {"id":"a","amount":1900,"discount":0}        | cents
            {"id":"a","counts":{"amount":7}}             | ''
            {"id":"a","brand":"visa"}                    | ''
            {"id":"a","card":{"brand":"visa","cvc":0}}   | ''
            {"id":"a","amounts":[19.5]}                  | cents
            {"key":"a","cents":5}                        | ''
            """)
    void renamedProperty(String json, String expected) throws IOException {
        assertRenamed(Payment.class, json, expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"cents":1900,"brand":"visa"} | ''
            {"cents":1900,"fee":30}       | ''
            {"cents":1900,"cash":true}    | inCash
            {"amount":1900}               | cents
            {"cash":true}                 | inCash
            """)
    void onlyAValueOfTheSameJsonType_countsAsRenamed(String json, String expected) throws IOException {
        assertRenamed(Paid.class, json, expected);
    }

    private static void assertRenamed(Class<?> type, String json, String expected) throws IOException {
        for (Jackson jackson : Jackson.values()) {
            ExactReader<?> codec = (ExactReader<?>) jackson.codec(type);
            assertThat(codec.renamedProperty(json.getBytes(UTF_8)).orElse(""))
                    .as("Jackson %s", jackson)
                    .isEqualTo(expected);
            for (PayloadReader<?> reader : List.<PayloadReader<?>>of(codec, codec::readExactly)) {
                Throwable failure = catchThrowable(() -> reader.read(json.getBytes(UTF_8)));
                if (expected.isEmpty()) {
                    assertThat(failure).isNull();
                } else {
                    assertThat(failure)
                            .isInstanceOf(IOException.class)
                            .hasMessageContainingAll("'" + expected + "'", "@JsonAlias")
                            .hasMessageNotContaining("1900");
                }
            }
        }
    }
}
