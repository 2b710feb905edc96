package io.coordkit.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.google.protobuf.Duration;
import com.google.protobuf.Empty;
import io.coordkit.txn.Codec;
import io.coordkit.txn.core.internal.participant.SettledResults;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;

/** What each codec makes of a result that an operator has typed. In the JSON here, ' stands for ". */
class SettledResultsTest {
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Receipt(String id, long cents) {
        public boolean isFree() {
            return cents == 0;
        }
    }

    enum Status {
        PAID,
        OPEN
    }

    record Page<T>(List<T> items) {}

    record Order(Status status, Instant at, Page<Receipt> page, Set<Integer> seats, Map<String, Double> fees) {}

    record Sparse(
            String chargeId,
            Status status,
            @JsonInclude(JsonInclude.Include.NON_NULL) String note) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    @JsonSubTypes(@JsonSubTypes.Type(value = Card.class, name = "card"))
    interface Payment {}

    record Card(long cents, Payment before) implements Payment {}

    static final class Flat {
        @JsonUnwrapped
        public Receipt receipt = new Receipt("", 0);
    }

    private static SettledResults with(Codec<?> codec) {
        return new SettledResults(Optional.of(codec));
    }

    private static String refusal(Codec<?> codec, String typed) {
        return with(codec).refusal(typed.replace('\'', '"').getBytes(UTF_8)).orElse("accepted");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'id': 'hush', 'hush': 5}                 | has an unknown property
            {'id': 'hush', 'cents': 5, 'hush': null}  | has an unknown property
            {'id': 'hush'}                            | 'cents' is missing
            {'cents': 5}                              | 'id' is missing
            {'id': 'hush', 'cents': null}             | 'cents' must be a number
            {'id': 'hush', 'cents': '5'}              | 'cents' must be a number
            {'id': 'hush', 'cents': 'hush'}           | (property 'cents')
            {'id': 7, 'cents': 5}                     | 'id' must be text
            {'id': 'hush', 'cents': 199.9}            | lose its fraction
            {'id': 'hush', 'cents': 5, 'cents': 6}    | a property twice
            {'id': 'hush', 'cents': 5} hush           | text after its end
            null                                      | empty or null
            ``                                        | is empty
            """)
    void aTypingError_isRefused_withTheFormatAndWithoutTheData(String typed, String cause) {
        for (Jackson jackson : Jackson.values()) {
            assertThat(refusal(jackson.codec(Receipt.class), typed))
                    .contains(cause)
                    .endsWith("Expected: JSON with the properties id (text), cents (whole number)")
                    .doesNotContain("hush");
        }
    }

    @ParameterizedTest
    @EnumSource
    void layoutNullsAndComputedProperties_areAccepted_butNoByteOrderMark(Jackson jackson) {
        Codec<?> codec = jackson.codec(Receipt.class);

        assertThat(refusal(codec, " {'cents': 5.0,\r\n 'id': null}\n")).isEqualTo("accepted");
        assertThat(refusal(codec, "{'id':'a','cents':5,'free':false}")).isEqualTo("accepted");
        assertThat(refusal(codec, "\ufeff{'id':'a','cents':5}")).contains("byte order mark");
    }

    @ParameterizedTest
    @EnumSource
    void nestedValues_areChecked_andDescribed(Jackson jackson) {
        Codec<?> codec = jackson.codec(Order.class);
        String typed = "{'status': 'PAID', 'at': '2030-01-01T10:00:00.000+01:00', 'seats': [9, 1],"
                + " 'page': {'items': [{'id': 'a', 'cents': 1}, {'id': 'b', 'cents': 2}]}, 'fees': {'hush': 0.1}}";

        assertThat(refusal(codec, typed)).isEqualTo("accepted");
        assertThat(refusal(codec, typed.replace(", 'cents': 2", ""))).contains("'page.items.cents' is missing");
        assertThat(refusal(codec, typed.replace("'cents': 2", "'sum': 2"))).contains("'page.items' has an unknown");
        assertThat(refusal(codec, typed.replace("[9, 1]", "[9, 9]"))).contains("'seats' would be read as another");
        assertThat(refusal(codec, typed.replace("0.1", "'1'"))).contains("'fees.*' must be a number");
        assertThat(with(codec).expected().format())
                .isEqualTo("JSON with the properties status (\"PAID\" or \"OPEN\"), at (such as"
                        + " \"2030-01-31T12:30:15Z\"), page (object with the properties items (list of object with the"
                        + " properties id (text), cents (whole number))), seats (list of whole number), fees (map to"
                        + " number)");
    }

    @ParameterizedTest
    @EnumSource
    void subtypesAndUnwrappedValues_areChecked_andDescribed(Jackson jackson) {
        Codec<?> payments = jackson.codec(Payment.class);
        Codec<?> flat = jackson.codec(Flat.class);

        assertThat(refusal(payments, "{'kind': 'card', 'cents': 5, 'before': null}"))
                .isEqualTo("accepted");
        assertThat(refusal(payments, "{'kind': 'card', 'before': null}"))
                .contains("'cents' is missing", "with kind \"card\" object with the properties cents (whole number)");
        assertThat(refusal(flat, "{'id': 'a', 'cents': 5}")).isEqualTo("accepted");
        assertThat(refusal(flat, "{'id': 'a'}")).contains("'cents' is missing", "JSON with the properties id (text)");
    }

    @Test
    void aLenientMapper_hidesNoError_andMayLeaveOutWhatItLeavesOut() {
        JsonMapper mapper = JsonMapper.builder()
                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                .enable(EnumFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL)
                .enable(DeserializationFeature.UNWRAP_SINGLE_VALUE_ARRAYS)
                .build();
        Codec<?> codec = JacksonCodecs.of(mapper, Sparse.class);

        assertThat(refusal(codec, "{'charge_id': 'a', 'status': 'PAID'}")).isEqualTo("accepted");
        assertThat(refusal(codec, "{'charge_id': 'a', 'status': 'PAID', 'note': null}"))
                .isEqualTo("accepted");
        assertThat(refusal(codec, "{'chargeId': 'a', 'status': 'PAID'}")).contains("unknown", "charge_id (text)");
        assertThat(refusal(codec, "{'charge_id': 'a', 'status': 'PAYED'}")).contains("'status' would be read as");
        assertThat(refusal(codec, "{'charge_id': ['a'], 'status': 'PAID'}")).contains("'charge_id' must be text");
    }

    @Test
    void protobuf_refusesUnknownAndRepeatedFields() {
        SettledResults results = with(ProtobufCodecs.of(Duration.class));

        assertThat(results.refusal(new byte[] {8, 1})).isEmpty();
        assertThat(results.refusal(new byte[] {8, 1, 8, 2})).isPresent();
        assertThat(results.refusal(new byte[0])).isPresent();
        assertThat(results.refusal("hi".getBytes(UTF_8)).orElseThrow())
                .contains("unknown", "google.protobuf.Duration with the fields seconds = 1 (int64), nanos = 2 (int32)");
        assertThat(with(ProtobufCodecs.of(Empty.parser())).refusal(new byte[0])).isEmpty();
    }

    @Test
    void text_refusesWhatEditorsAdd() {
        assertThat(refusal(Codec.text(), "two\nlines")).isEqualTo("accepted");
        assertThat(refusal(Codec.text(), "ch_1\n")).contains("ends with a line break");
        assertThat(refusal(Codec.text(), "\ufeffch_1")).contains("byte order mark");
        assertThat(refusal(Codec.text(), "")).contains("is empty");
    }

    @Test
    void anOwnCodec_mustWriteTheValueBack() {
        Codec<Card> json = JacksonCodecs.of(Card.class);
        Codec<Card> own = Codec.of(json::write, json);
        Codec<Long> numbers =
                Codec.of(number -> number.toString().getBytes(UTF_8), bytes -> Long.valueOf(new String(bytes, UTF_8)));

        assertThat(refusal(own, "{'kind': 'card', 'cents': 5, 'before': null}\n"))
                .isEqualTo("accepted");
        assertThat(refusal(own, "{'kind': 'card', 'before': null}")).contains("differently");
        assertThat(refusal(numbers, "hush")).contains("NumberFormatException").doesNotContain("hush");
    }
}
